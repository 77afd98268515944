/* SPDX-License-Identifier: Apache-2.0 */

import { bytes, count, NONE, number } from "../format.js";
import { html } from "../lib/preact.js";
import { Activity } from "../parts/activity.js";
import { Answered, badge, Card, Facts, Heading, queueLink } from "../parts/blocks.js";
import { useQuery } from "../query.js";
import { link } from "../route.js";

/** Replication lag up to this limit is not reported, because some entries are always in flight under load. */
const LAG_ENTRIES_MAX = 10_000;
const DISK_USED_MAX = 0.9;
const TONES = { leader: "accent", follower: "good", unknown: "bad" };

const diskUsed = (node) => 1 - node.diskFreeBytes / node.diskTotalBytes;

function troublesOf(node) {
  if (node.role === "unknown") {
    return [html`<span title=${node.state}>${node.id} is unreachable at ${node.address}.</span>`];
  }
  return [
    node.state !== "ok" && `${node.id}: ${node.state}.`,
    node.lagEntries > LAG_ENTRIES_MAX && `${node.id} is about ${bytes(node.lagBytes)} behind the leader.`,
    diskUsed(node) > DISK_USED_MAX && `The disk of ${node.id} has ${bytes(node.diskFreeBytes)} left.`,
  ];
}

function deadLettersIn({ msgCount, counting }) {
  const atLeast = counting ? "At least " : "";
  return (
    msgCount > 0 &&
    html`${atLeast}<a href=${link("dead-letters")}>${count(msgCount, "dead letter")}</a> to redrive or discard.`
  );
}

function Attention({ status, overview }) {
  const dead = useQuery("DescribeDeadLetters", { limit: 1 });
  const unattended = (name) => html`${queueLink(name)} has messages older than five minutes and no consumer.`;
  const items = [
    ...status.shards[0].replicas.flatMap(troublesOf),
    ...status.warnings,
    ...(overview.data?.unattendedQueues.map(unattended) ?? []),
    dead.data && deadLettersIn(dead.data),
  ].filter(Boolean);
  if (items.length === 0) {
    const isAllKnown = [overview, dead].every((query) => query.data && !query.error);
    return isAllKnown && html`<p class="notice good">Nothing needs attention.</p>`;
  }
  return html`
    <section class="notice warn">
      <h2>Needs attention</h2>
      <ul>${items.map((item) => html`<li>${item}</li>`)}</ul>
    </section>`;
}

function nodeCard(node) {
  const lag = `${number(node.lagEntries)} ${node.lagEntries === 1 ? "entry" : "entries"}, ${bytes(node.lagBytes)}`;
  const facts = {
    Address: node.address,
    Lag: node.lagEntries < 0 ? NONE : lag,
    Disk: node.diskTotalBytes ? `${bytes(node.diskFreeBytes)} free of ${bytes(node.diskTotalBytes)}` : NONE,
    Heap: node.heapMaxBytes ? `${bytes(node.heapLiveBytes)} used of ${bytes(node.heapMaxBytes)}` : NONE,
  };
  const role = badge(node.role === "unknown" ? "unreachable" : node.role, TONES[node.role]);
  const alarm = ["throttling", "rejecting"].includes(node.memoryAlarm) ? badge("memory alarm", "bad") : "";
  return html`
    <${Card} title=${html`${node.id} ${role} ${alarm}`}>
      <${Facts} of=${facts} />
      <progress aria-label="Disk in use" value=${diskUsed(node) || 0}></progress>
    <//>`;
}

export function Overview({ cluster }) {
  const overview = useQuery("DescribeOverview");
  const about =
    overview.data && ["queue", "topic", "connection"].map((noun) => count(overview.data[`${noun}s`], noun)).join(" · ");
  const nodes = (status) => html`
    <${Attention} status=${status} overview=${overview} />
    <div class="columns">${status.shards[0].replicas.map(nodeCard)}</div>`;
  return html`
    <${Heading} title="Overview" about=${about} />
    <${Answered} query=${cluster}>${nodes}<//>
    <${Answered} query=${overview}>${(counts) => html`<${Activity} counts=${counts} />`}<//>`;
}
