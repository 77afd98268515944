/* SPDX-License-Identifier: Apache-2.0 */
// Runs a script of calls through the SDK for API 3.0. Arguments: host and port, secretId, secretKey, script.
const assert = require("node:assert/strict");
const { readFileSync } = require("node:fs");
const { cmq } = require("tencentcloud-sdk-nodejs/tencentcloud/services/cmq");
const { tdmq } = require("tencentcloud-sdk-nodejs/tencentcloud/services/tdmq");

const [endpoint, secretId, secretKey, script] = process.argv.slice(2);
const settings = (credential) => ({
  credential,
  region: "any",
  profile: { httpProfile: { protocol: "http://", endpoint } },
});

async function run(Client, version, ofCmq) {
  const client = new Client(settings({ secretId, secretKey }));
  const uncalled = new Set(Object.getOwnPropertyNames(Client.prototype).filter((name) => ofCmq.test(name)));
  for (const line of readFileSync(script, "utf8").split("\n")) {
    const [meant, name, json, ...patterns] = line.replace("NOW", Math.floor(Date.now() / 1000) - 60).split(" ");
    if (meant === version || meant === "both") {
      const action = version === "cmq" ? name.replace("Cmq", "") : name;
      const called = client[action] ? client[action](JSON.parse(json)) : client.request(action, JSON.parse(json));
      const answer = await called.then(JSON.stringify, (refusal) => `${refusal.code}: ${refusal.message}`);
      uncalled.delete(action);
      for (const pattern of patterns) {
        assert.match(answer, new RegExp(pattern), `${version} ${action} lacks ${pattern}: ${answer}`);
      }
    }
  }
  assert.deepEqual([...uncalled], []);
}

async function main() {
  await run(tdmq.v20200217.Client, "tdmq", /Cmq|MqMsgTrace/);
  await run(cmq.v20190304.Client, "cmq", /^[A-Z]/);
  const listAs = (credential) => new tdmq.v20200217.Client(settings(credential)).DescribeCmqQueues({});
  await assert.rejects(listAs({ secretId, secretKey: "wrong" }), { code: "AuthFailure.SignatureFailure" });
  await assert.rejects(listAs({ secretId: "AKIDnobody", secretKey }), { code: "AuthFailure.SecretIdNotFound" });
}

main();
