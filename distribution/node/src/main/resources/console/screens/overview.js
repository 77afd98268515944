/* SPDX-License-Identifier: Apache-2.0 */

import { age, bytes, count, duration, NONE } from "../format.js";
import { html } from "../lib/preact.js";
import { Activity } from "../parts/activity.js";
import { Answered, badge, Card, Facts, Heading, queueLink, topicLink } from "../parts/blocks.js";
import { useOutboxes } from "../parts/outboxes.js";
import { Plugins } from "../parts/plugins.js";
import { isBehind, lagOf, roleBadge } from "../parts/replicas.js";
import { TransferButton } from "../parts/transfer.js";
import { useQuery } from "../query.js";
import { link } from "../route.js";
import { isSharded, leaderless, nodesOf, shardNames } from "../shards.js";

const DEAD_LETTER_GROUPS_MAX = 200;
const DISK_USED_MAX = 0.9;
const NAMED_MAX = 10;
const OUTBOX_MILLIS_MAX = 300_000;

const diskUsed = (node) => 1 - node.diskFreeBytes / node.diskTotalBytes;
const isUnreachable = (replica) => replica.role === "unknown";

/** Returns a node's problems. A state that several of its replicas share is listed once. */
function troublesOf(node, status) {
  const unreachable = (name, { state, address }) =>
    html`<span title=${state}>${name} is unreachable at ${address}.</span>`;
  if (node.replicas.every(isUnreachable)) {
    return [unreachable(node.id, node)];
  }
  const nameOf = (replicas) => (isSharded(status) ? `${node.id} (${shardNames(replicas)})` : node.id);
  const troubled = node.replicas.filter((replica) => !isUnreachable(replica) && replica.state !== "ok");
  const states = [...new Set(troubled.map(({ state }) => state))];
  return [
    ...node.replicas.filter(isUnreachable).map((replica) => unreachable(nameOf([replica]), replica)),
    ...states.map((state) => `${nameOf(troubled.filter((replica) => replica.state === state))}: ${state}.`),
    ...node.replicas
      .filter(isBehind)
      .map((one) => `${nameOf([one])} is about ${bytes(one.lagBytes)} behind the leader.`),
    diskUsed(node) > DISK_USED_MAX && `The disk of ${node.id} has ${bytes(node.diskFreeBytes)} left.`,
  ];
}

function unavailableShards(status) {
  const line = ({ shard }) => html`<a href=${link("shards")}>Shard ${shard}</a> has no leader.`;
  return isSharded(status) ? leaderless(status).map(line) : [];
}

function underReplicatedShards({ placement }) {
  const line = (shard) => html`<a href=${link("shards")}>Shard ${shard}</a> is under-replicated.`;
  return placement?.underReplicated.map(line) ?? [];
}

function deadLettersIn({ msgCount, counting }) {
  const atLeast = counting ? "At least " : "";
  return (
    msgCount > 0 &&
    html`${atLeast}<a href=${link("dead-letters")}>${count(msgCount, "dead letter")}</a> to redrive or discard.`
  );
}

function failingEndpoints({ subscriptionList, totalCount, timeMillis }) {
  const trouble = ({ pushState, failingSinceMillis, lastError }) =>
    pushState === "ok"
      ? "has not accepted a message from the current leader yet"
      : `has been failing for ${age(failingSinceMillis, timeMillis)}: ${lastError}`;
  const subject = (row) => (row.holdReason ? "The subscription" : "The endpoint of subscription");
  const state = (row) => (row.holdReason ? `is held, because ${row.holdReason}` : trouble(row));
  const line = (row) => html`
    ${subject(row)} <b>${row.subscriptionName}</b> to ${topicLink(row.topicName)} ${state(row)}. Its
    backlog is ${count(row.msgCount, "message")}.`;
  const all = link("topics", { tab: "subscriptions" });
  const more = totalCount - subscriptionList.length;
  return [...subscriptionList.map(line), more > 0 && html`<a href=${all}>${count(more, "more failing endpoint")}</a>.`];
}

function troubledQueues({ expiringQueues, stuckQueues, pausedQueues, unattendedQueues }, deadLetters) {
  // Dead letters have an item of their own, and their queue is not expected to have a consumer.
  const unattended = unattendedQueues.filter((name) => !deadLetters?.groupList.some((one) => one.queueName === name));
  const lines = (names, trouble) => names.map((name) => html`${queueLink(name)} ${trouble}.`);
  return [
    ...lines(expiringQueues, "will soon delete unconsumed messages, which have used three quarters of its retention"),
    ...lines(stuckQueues, "has a stuck consumer, which has not acknowledged a message for five minutes"),
    ...lines(pausedQueues, "is paused"),
    ...lines(unattended, "has messages older than five minutes and no consumer"),
  ];
}

function stalledOutboxes({ outboxes }) {
  const line = ({ address, target, oldestMillis }) => html`
    Messages for ${address} have waited in an <a href=${link("shards")}>outbox</a> for ${duration(oldestMillis / 1000)} to
    reach shard ${target}.`;
  return outboxes
    .filter((outbox) => outbox.oldestMillis >= OUTBOX_MILLIS_MAX)
    .slice(0, NAMED_MAX)
    .map(line);
}

function Attention({ status, overview, session }) {
  const dead = useQuery("DescribeDeadLetters", { limit: DEAD_LETTER_GROUPS_MAX });
  const failing = useQuery("DescribeSubscriptions", { failing: 1, waiting: 1, limit: NAMED_MAX });
  const outboxes = useOutboxes(session, status);
  const linesOf = ({ data }, lines) => (data ? lines(data) : []);
  const items = [
    ...unavailableShards(status),
    ...underReplicatedShards(status),
    ...nodesOf(status).flatMap((node) => troublesOf(node, status)),
    ...status.warnings,
    ...linesOf(failing, failingEndpoints),
    ...linesOf(overview, (counts) => troubledQueues(counts, dead.data)),
    ...linesOf(outboxes, stalledOutboxes),
    dead.data && deadLettersIn(dead.data),
  ].filter(Boolean);
  if (items.length === 0) {
    const isAllKnown = [overview, dead, failing].every(({ data, error }) => data && !error && !data.unavailableShards);
    return isAllKnown && html`<p class="notice good">Nothing needs attention.</p>`;
  }
  return html`
    <section class="notice warn">
      <h2>Needs attention</h2>
      <ul>${items.map((item) => html`<li>${item}</li>`)}</ul>
    </section>`;
}

function roleOf(node, status) {
  const led = node.replicas.filter(({ role }) => role === "leader");
  return isSharded(status) && led.length > 0 ? badge(`leader of ${shardNames(led)}`, "accent") : roleBadge(node);
}

function nodeCard(node, status, session) {
  const zone = status.placement?.nodes.find((entry) => entry.node === node.id)?.zone;
  const disk = html`
    ${bytes(node.diskFreeBytes ?? 0)} free of ${bytes(node.diskTotalBytes ?? 0)}
    <progress aria-label="Disk in use" value=${diskUsed(node) || 0}></progress>`;
  const facts = {
    Address: node.address,
    ...(zone && { Zone: zone }),
    Version: node.version ?? NONE,
    Lag: lagOf(node.replicas.reduce((most, replica) => (replica.lagEntries > most.lagEntries ? replica : most))),
    Disk: node.diskTotalBytes ? disk : NONE,
    Heap: node.heapMaxBytes ? `${bytes(node.heapLiveBytes)} used of ${bytes(node.heapMaxBytes)}` : NONE,
  };
  const alarm = ["throttling", "rejecting"].includes(node.memoryAlarm) ? badge("memory alarm", "bad") : "";
  // With several shards, the Shards screen has a button for each replica.
  const transfer = !isSharded(status) && html`<${TransferButton} session=${session} replica=${node.replicas[0]} />`;
  return html`
    <${Card} title=${html`${node.id} ${roleOf(node, status)} ${alarm}`}>
      <${Facts} of=${facts} />
      ${transfer}
    <//>`;
}

function standbyCard(standby) {
  const facts = {
    Lag: `${standby.seconds.toFixed(1)} s, ${bytes(standby.bytes)}`,
    Following: `${standby.following} of ${count(standby.nodes, "node")}`,
  };
  return html`<${Card} title="Standby site"><${Facts} of=${facts} /><//>`;
}

/** Only the nodes that have a backup directory report the age, and they know of each other's backups. */
function lastBackup(status, session) {
  const ages = nodesOf(status).flatMap((node) => node.backupAgeSeconds ?? []);
  if (ages.length === 0) {
    return session.seesCluster && "no scheduled backup is known";
  }
  return `last scheduled backup ${duration(Math.min(...ages))} ago`;
}

export function Overview({ cluster, session }) {
  const overview = useQuery("DescribeOverview");
  const nouns = overview.data ? ["queue", "topic", "connection"] : [];
  const totals = nouns.map((noun) => count(overview.data[`${noun}s`], noun));
  const about = [...totals, cluster.data && lastBackup(cluster.data, session)].filter(Boolean).join(" · ");
  const nodes = (status) => html`
    <${Attention} status=${status} overview=${overview} session=${session} />
    <div class="columns">
      ${nodesOf(status).map((node) => nodeCard(node, status, session))}
      ${status.standby && standbyCard(status.standby)}
    </div>`;
  return html`
    <${Heading} title="Overview" about=${about} />
    <${Answered} query=${cluster}>${nodes}<//>
    <${Answered} query=${overview}>${(counts) => html`<${Activity} counts=${counts} />`}<//>
    <${Plugins} session=${session} />`;
}
