/* SPDX-License-Identifier: Apache-2.0 */

import { errorOf, may } from "../api.js";
import { age, bytes, count, duration, number, reasonText } from "../format.js";
import { html } from "../lib/preact.js";
import { queueLink } from "../parts/blocks.js";
import { useOutboxes } from "../parts/outboxes.js";
import { diskUsed, isBehind } from "../parts/replicas.js";
import { usePolled } from "../query.js";
import { link } from "../route.js";
import { lettersOf } from "../screens/dead-letters.js";
import { isSharded, leaderless, nodesOf, shardNames } from "../shards.js";

const DEAD_LETTER_GROUPS_MAX = 200;
const DISK_USED_MAX = 0.9;
const GROUPS_NAMED_MAX = 3;
const NAMED_MAX = 10;
const OTHER_TENANTS_MAX = 50;
const OTHER_TENANTS_MILLIS = 15_000;
const OUTBOX_MILLIS_MAX = 300_000;

/** @type {[Trouble, string][]} */
const QUEUE_TROUBLES = [
  ["expiring", "will soon delete unconsumed messages, which have used three quarters of its retention"],
  ["stuck", "has a stuck consumer, which has not acknowledged a message for five minutes"],
  ["paused", "is paused"],
  ["unattended", "has messages older than five minutes and no consumer"],
];

/**
 * Returns a node's problems. A state that several of its replicas share is listed once.
 * @param {ClusterNode} node
 * @param {Cluster} status
 */
function troublesOfNode(node, status) {
  /** @type {(name: string, replica: Replica) => View} */
  const unreachable = (name, { state, address }) =>
    html`<span title=${state}>${name} is unreachable at ${address}.</span>`;
  const lost = node.replicas.filter((replica) => replica.role === "unknown");
  if (lost.length === node.replicas.length) {
    return [unreachable(node.id, node)];
  }
  /** @param {ShardReplica[]} replicas */
  const nameOf = (replicas) => (isSharded(status) ? `${node.id} (${shardNames(replicas)})` : node.id);
  const troubled = node.replicas.filter((replica) => !lost.includes(replica) && replica.state !== "ok");
  return [
    ...lost.map((replica) => unreachable(nameOf([replica]), replica)),
    ...[...Map.groupBy(troubled, ({ state }) => state)].map(([state, replicas]) => `${nameOf(replicas)}: ${state}.`),
    ...node.replicas
      .filter(isBehind)
      .map((one) => `${nameOf([one])} is about ${bytes(one.lagBytes)} behind the leader.`),
    diskUsed(node) > DISK_USED_MAX && `The disk of ${node.id} has ${bytes(node.diskFreeBytes)} left.`,
  ];
}

/**
 * @param {Cluster} status
 * @param {Outbox[]} outboxes
 */
function troublesOfCluster(status, outboxes) {
  /** @type {(shard: string | number, trouble: string) => View} */
  const line = (shard, trouble) => html`<a href=${link("shards")}>Shard ${shard}</a> ${trouble}.`;
  /** @param {Shard} shard */
  const isShort = ({ shard, replicas }) =>
    status.placement?.underReplicated.includes(Number(shard)) || replicas.some(({ role }) => role === "unknown");
  /** @param {Outbox} outbox */
  const stalled = ({ address, target, oldestMillis }) => html`
    Messages for ${address} have waited in an <a href=${link("shards")}>outbox</a> for ${duration(oldestMillis / 1000)} to
    reach shard ${target}.`;
  return [
    ...(isSharded(status) ? leaderless(status).map(({ shard }) => line(shard, "has no leader")) : []),
    ...(isSharded(status) ? status.shards.filter(isShort).map(({ shard }) => line(shard, "is under-replicated")) : []),
    ...nodesOf(status).flatMap((node) => troublesOfNode(node, status)),
    ...status.warnings,
    ...outboxes
      .filter((outbox) => outbox.oldestMillis >= OUTBOX_MILLIS_MAX)
      .slice(0, NAMED_MAX)
      .map(stalled),
  ];
}

/**
 * @param {Responses["DescribeSubscriptions"]} failing
 * @param {string} tenant
 */
function failingEndpoints({ subscriptionList, totalCount, timeMillis }, tenant) {
  const all = { tenant, tab: "subscriptions" };
  /** @param {SubscriptionRow} row */
  const line = ({ topicName, subscriptionName, holdReason, pushState, failingSinceMillis, lastError, msgCount }) => {
    const failure =
      pushState === "ok"
        ? "has not accepted a message from the current leader yet"
        : `has been failing for ${age(failingSinceMillis, timeMillis)}: ${lastError}`;
    return html`
      ${holdReason ? "The subscription" : "The endpoint of subscription"}${" "}
      <a href=${link("topics", { ...all, search: subscriptionName })}>${subscriptionName}</a> to ${topicName}${" "}
      ${holdReason ? `is held, because ${holdReason}` : failure}. Its backlog is ${count(msgCount, "message")}.`;
  };
  const more = totalCount - subscriptionList.length;
  return [
    ...subscriptionList.map(line),
    more > 0 && html`<a href=${link("topics", all)}>${count(more, "more failing endpoint")}</a>.`,
  ];
}

/**
 * @param {Totals} totals
 * @param {DeadLetterGroup[]} groups
 * @param {string} tenant
 */
function troubledQueues(totals, groups, tenant) {
  return QUEUE_TROUBLES.flatMap(([kind, trouble]) => {
    const names = totals[`${kind}Queues`];
    const more = totals[`${kind}QueueCount`] - names.length;
    return [
      ...names
        // Dead letters have an item of their own, and their queue is not expected to have a consumer.
        .filter((name) => kind !== "unattended" || !groups.some((group) => group.queueName === name))
        .map((name) => html`${queueLink(name, { tenant })} ${trouble}.`),
      more > 0 &&
        html`The same applies to <a href=${link("queues", { tenant, sort: "oldest" })}>${count(more, "more queue")}</a>.`,
    ];
  });
}

/**
 * @param {Responses["DescribeDeadLetters"]} dead
 * @param {string} tenant
 */
function deadLetters({ groupList, msgCount, counting }, tenant) {
  const all = link("dead-letters", { tenant });
  const named = groupList.slice(0, GROUPS_NAMED_MAX);
  const rest = named.reduce((left, group) => left - group.count, msgCount);
  const atLeast = counting ? "At least " : "";
  /** @param {DeadLetterGroup} group */
  const line = (group) => html`
    ${atLeast}<a href=${may(group, "browse") ? lettersOf(group, { tenant }) : all}>${count(group.count, "dead letter")}</a>
    ${group.sourceQueue && ` from ${group.sourceQueue}`}${group.reason && `: ${reasonText(group.reason)}`}.`;
  return [...named.map(line), rest > 0 && html`${atLeast}<a href=${all}>${count(rest, "more dead letter")}</a>.`];
}

/**
 * Returns the problems of a tenant, among them that some could not be checked.
 * @param {Caller} call
 * @param {string} tenant
 * @returns {Promise<View[]>}
 */
async function troublesOfTenant(call, tenant) {
  try {
    const [totals, failing, dead] = await Promise.all([
      call("DescribeOverview", { tenant }),
      call("DescribeSubscriptions", { tenant, failing: 1, waiting: 1, limit: NAMED_MAX }),
      call("DescribeDeadLetters", { tenant, limit: DEAD_LETTER_GROUPS_MAX }),
    ]);
    return [
      ...failingEndpoints(failing, tenant),
      ...troubledQueues(totals, dead.groupList, tenant),
      ...deadLetters(dead, tenant),
      dead.counting === 1 && dead.msgCount === 0 && "The dead letters are still being counted.",
      totals.unavailableShards && "The queues of an unavailable shard cannot be checked.",
    ].filter(Boolean);
  } catch (thrown) {
    return [`The queues cannot be checked: ${errorOf(thrown).message}`];
  }
}

/**
 * Checks the other tenants that the user may see, one at a time.
 * @param {Caller} call
 * @param {string} selected
 */
async function troublesOfOthers(call, selected) {
  const { tenantList, totalCount } = await call("DescribeTenants", { tenant: undefined, limit: OTHER_TENANTS_MAX });
  /** @type {[string, View[]][]} */
  const sections = [];
  for (const { tenantName } of tenantList.filter(({ tenantName }) => tenantName !== selected)) {
    sections.push([`Tenant ${tenantName}`, await troublesOfTenant(call, tenantName)]);
  }
  const unchecked = html`Only ${OTHER_TENANTS_MAX} of <a href=${link("tenants")}>${number(totalCount)} tenants</a> are checked.`;
  sections.push(["Other tenants", totalCount > OTHER_TENANTS_MAX ? [unchecked] : []]);
  return sections;
}

/**
 * Lists what needs an operator: in the cluster, in the selected tenant, and in the others.
 * @param {{ status: Cluster, session: Session, tenant: string }} props
 */
export function Attention({ status, session, tenant }) {
  const outboxes = useOutboxes(session, status).data?.outboxes ?? [];
  const own = usePolled("own", (call) => troublesOfTenant(call, tenant));
  const others = usePolled("others", (call) => troublesOfOthers(call, tenant), { millis: OTHER_TENANTS_MILLIS });
  /** @type {[string, View[]][]} */
  const all = [
    ["Cluster", troublesOfCluster(status, outboxes).filter(Boolean)],
    [`Tenant ${tenant}`, own.data ?? []],
    ...(others.data ?? []),
    ["Other tenants", others.error ? [`They cannot be checked: ${others.error.message}`] : []],
  ];
  const sections = all.filter(([, items]) => items.length > 0);
  if (sections.length === 0) {
    const isKnown = own.data && others.data;
    return html`<p class="notice ${isKnown ? "good" : ""}">${isKnown ? "Nothing needs attention." : "Checking…"}</p>`;
  }
  return html`
    <section class="notice warn stack">
      <h2>Needs attention</h2>
      ${sections.map(([title, items]) => html`<div><h3>${title}</h3><ul>${items.map((item) => html`<li>${item}</li>`)}</ul></div>`)}
    </section>`;
}
