import type { AddressLookup } from '../../dialling/resolve-names.ts';

/** Browsers find the IP addresses themselves when they connect, and do not report them. */
export const canLookUp: boolean = false;

export const lookup: AddressLookup = async () => [];
