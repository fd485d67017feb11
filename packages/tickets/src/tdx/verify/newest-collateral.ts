import type { Collateral } from './collateral.ts';
import { readRevocationList } from './crl.ts';
import { Fields } from './fields.ts';

/** Subject of one part of the collateral, and the time at which Intel issued it. */
interface Issue {
  readonly subject: string;
  readonly issuedAtMs: number;
  /** Intel's `tcbEvaluationDataNumber`, or 0. Intel keeps issuing earlier evaluations, which accept older firmware. */
  readonly evaluation: number;
}

/** The parts of a collateral that Intel signs separately. */
const PARTS: readonly {
  readonly fields: readonly (keyof Collateral)[];
  issueOf(collateral: Collateral): Issue;
}[] = [
  { fields: ['root_ca_crl'], issueOf: ({ root_ca_crl }) => listIssue(root_ca_crl) },
  { fields: ['pck_crl'], issueOf: ({ pck_crl }) => listIssue(pck_crl) },
  {
    fields: ['tcb_info', 'tcb_info_signature', 'tcb_info_issuer_chain'],
    issueOf: ({ tcb_info }) => textIssue(tcb_info, 'fmspc'),
  },
  {
    fields: ['qe_identity', 'qe_identity_signature', 'qe_identity_issuer_chain'],
    issueOf: ({ qe_identity }) => textIssue(qe_identity, 'id'),
  },
];

/**
 * Replaces parts of the collateral that a peer has sent by newer ones of this node. Otherwise the peer could present old parts, which do not
 * contain its own revocation yet.
 *
 * @throws {Error} when a part is malformed.
 */
export function newestCollateral(sent: Collateral, own: Collateral): Collateral {
  const newer = PARTS.filter(({ issueOf }) => {
    const [theirs, ours] = [issueOf(sent), issueOf(own)];
    const lead = ours.evaluation - theirs.evaluation || ours.issuedAtMs - theirs.issuedAtMs;
    return ours.subject === theirs.subject && lead > 0;
  });
  const replaced = newer.flatMap(({ fields }) => fields.map((name) => [name, own[name]]));
  return { ...sent, ...Object.fromEntries(replaced) };
}

function listIssue(crl: string): Issue {
  const { issuer, issuedAtMs } = readRevocationList(Buffer.from(crl, 'hex'));
  return { subject: Buffer.from(issuer).toString('hex'), issuedAtMs, evaluation: 0 };
}

function textIssue(text: string, subject: string): Issue {
  const fields = new Fields(JSON.parse(text));
  const evaluation = fields.has('tcbEvaluationDataNumber') ? fields.integer('tcbEvaluationDataNumber') : 0;
  return { subject: fields.string(subject), issuedAtMs: fields.date('issueDate'), evaluation };
}
