# An image for the program in docs/guide/kubernetes.md. Node runs TypeScript directly.
FROM node:26-slim
ENV NODE_ENV=production
WORKDIR /app
COPY package.json package-lock.json ./
RUN npm ci --omit=dev
COPY *.ts ./
USER node
# Without a shell or npm in between, the program receives SIGTERM and leaves the network properly.
CMD ["node", "shop.ts"]
