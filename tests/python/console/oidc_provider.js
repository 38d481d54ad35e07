// Runs oidc-provider: node oidc_provider.js ISSUER CLIENTS_JSON ACCOUNTS_FILE
// Its development login page accepts any password. The accounts are read again for each request.
const fs = require("node:fs");
const [issuer, clients, accounts] = process.argv.slice(2);

import(require.resolve("oidc-provider")).then(({ default: Provider }) => {
  const provider = new Provider(issuer, {
    clients: JSON.parse(clients),
    claims: { email: ["email", "email_verified"], profile: ["name"], groups: ["groups"] },
    features: { deviceFlow: { enabled: true } },
    pkce: { required: () => true },
    findAccount: (_, sub) => ({
      accountId: sub,
      claims: () => ({ sub, ...JSON.parse(fs.readFileSync(accounts))[sub] }),
    }),
  });
  provider.use(async (context, next) => {
    await next();
    // The pages would load a font from the internet.
    if (typeof context.body === "string") context.body = context.body.replace(/@import [^;]+;/, "");
    if (context.body?.device_code) context.body.interval = 1;
  });
  const { port, hostname } = new URL(issuer);
  provider.listen(port, hostname);
});
