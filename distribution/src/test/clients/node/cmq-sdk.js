/* SPDX-License-Identifier: Apache-2.0 */
// Every call of cmq-sdk. Arguments: host and port, secretId, secretKey.
const assert = require("node:assert/strict");
const http = require("node:http");
const net = require("node:net");
const { CMQ } = require("cmq-sdk");

const [endpoint, secretId, secretKey] = process.argv.slice(2);
const [host, port] = endpoint.split(":");
// The SDK has Tencent's host names built in. Its users point those at a node; here every connection goes there.
http.Agent.prototype.createConnection = () => net.connect(port, host);

const client = CMQ.NEW({
  path: "/v2/index.php",
  signatureMethod: "HmacSHA256",
  extranet: false,
  secretId,
  secretKey,
  region: "test",
});
const uncalled = new Set(
  Object.getOwnPropertyNames(Object.getPrototypeOf(client)).filter((name) => !/constructor|RequestSend/.test(name)),
);
const queue = { queueName: "node" };
const topic = { topicName: "node" };
const subscription = { ...topic, subscriptionName: "all" };

async function call(method, ...options) {
  uncalled.delete(method);
  const answer = await client[method](Object.assign({}, ...options));
  assert.equal(answer.code, 0, `${method}: ${answer.message}`);
  return answer;
}

async function queues() {
  await call("createQueue", queue, { rewindSeconds: 600 });
  await call("setQueueAttributes", queue, { visibilityTimeout: 77, pollingWaitSeconds: 10 });
  assert.equal((await call("getQueueAttributes", queue)).visibilityTimeout, 77);
  assert.equal((await call("listQueue", { searchWord: "node" })).totalCount, 1);
  const { msgId } = await call("sendMessage", queue, { msgBody: "你好 & more" });
  const { receiptHandle } = await call("receiveMessage", queue, { pollingWaitSeconds: 10 });
  await call("deleteMessage", queue, { receiptHandle });
  await call("rewindQueue", queue, { startConsumeTime: Math.floor(Date.now() / 1000) - 120 });
  assert.equal((await call("receiveMessage", queue, { pollingWaitSeconds: 10 })).msgId, msgId);
  assert.equal((await call("batchSendMessage", queue, { msgBody: ["a", "b"] })).msgList.length, 2);
  const { msgInfoList } = await call("batchReceiveMessage", queue, { numOfMsg: 2, pollingWaitSeconds: 10 });
  await call("batchDeleteMessage", queue, { receiptHandle: msgInfoList.map((one) => one.receiptHandle) });
}

async function topics() {
  await call("createTopic", topic);
  await call("setTopicAttributes", topic, { maxMsgSize: 2048 });
  assert.equal((await call("getTopicAttributes", topic)).maxMsgSize, 2048);
  assert.equal((await call("listTopic", { searchWord: "node" })).totalCount, 1);
  await call("subscribe", subscription, { protocol: "queue", endpoint: "node" });
  await call("setSubscriptionAttributes", subscription, { filterTag: ["red"] });
  assert.deepEqual((await call("getSubscriptionAttributes", subscription)).filterTag, ["red"]);
  assert.equal((await call("listSubscriptionByTopic", topic)).totalCount, 1);
  await call("publishMessage", topic, { msgBody: "c", msgTag: ["red"] });
  await call("clearSubscriptionFilterTags", subscription);
  assert.equal((await call("batchPublishMessage", topic, { msgBody: ["d", "e"] })).msgList.length, 2);
  await call("unsubscribe", subscription);
  await call("deleteTopic", topic);
}

async function main() {
  await queues();
  await topics();
  await call("deleteQueue", queue);
  assert.deepEqual([...uncalled], []);
}

main();
