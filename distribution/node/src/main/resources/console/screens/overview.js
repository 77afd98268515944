/* SPDX-License-Identifier: Apache-2.0 */

import { bytes, count, duration } from "../format.js";
import { html } from "../lib/preact.js";
import { Attention } from "../overview/attention.js";
import { Backlogs } from "../overview/backlogs.js";
import { Activity } from "../parts/activity.js";
import { answered, badge, Card, Facts, Heading } from "../parts/blocks.js";
import { Plugins } from "../parts/plugins.js";
import { diskUsed, lagOf, roleBadge } from "../parts/replicas.js";
import { transferButton } from "../parts/transfer.js";
import { useQuery } from "../query.js";
import { isSharded, nodesOf, shardNames } from "../shards.js";

/**
 * @param {ClusterNode} node
 * @param {Cluster} status
 */
function roleOf(node, status) {
  const led = node.replicas.filter(({ role }) => role === "leader");
  return isSharded(status) && led.length > 0 ? badge(`leader of ${shardNames(led)}`, "accent") : roleBadge(node);
}

/**
 * @param {ClusterNode} node
 * @param {Cluster} status
 * @param {Session} session
 */
function nodeCard(node, status, session) {
  const zone = status.placement?.nodes.find((entry) => entry.node === node.id)?.zone;
  const disk = html`
    ${bytes(node.diskFreeBytes ?? 0)} free of ${bytes(node.diskTotalBytes ?? 0)}
    <progress aria-label="Disk in use" value=${diskUsed(node) || 0}></progress>`;
  const facts = {
    Address: node.address,
    Zone: zone || undefined,
    Version: node.version,
    Lag: lagOf(node.replicas.reduce((most, replica) => (replica.lagEntries > most.lagEntries ? replica : most))),
    Disk: node.diskTotalBytes ? disk : undefined,
    Heap: node.heapMaxBytes ? `${bytes(node.heapLiveBytes)} used of ${bytes(node.heapMaxBytes)}` : undefined,
  };
  const alarm = ["throttling", "rejecting"].includes(node.memoryAlarm ?? "") ? badge("memory alarm", "bad") : "";
  // With several shards, the Shards screen has a button for each replica.
  const transfer = !isSharded(status) && transferButton(session, node.replicas[0], false);
  return html`
    <${Card} title=${html`${node.id} ${roleOf(node, status)} ${alarm}`}>
      <${Facts} of=${facts} />
      ${transfer}
    <//>`;
}

/** @param {NonNullable<Cluster["standby"]>} standby */
function standbyCard(standby) {
  const facts = {
    Lag: `${standby.seconds.toFixed(1)} s, ${bytes(standby.bytes)}`,
    Following: `${standby.following} of ${count(standby.nodes, "node")}`,
  };
  return html`<${Card} title="Standby site"><${Facts} of=${facts} /><//>`;
}

/**
 * Only the nodes that have a backup directory report the age, and they know of each other's backups.
 * @param {Cluster} status
 * @param {Session} session
 */
function lastBackup(status, session) {
  const ages = nodesOf(status).flatMap((node) => node.backupAgeSeconds ?? []);
  if (ages.length === 0) {
    return session.seesCluster && "no scheduled backup is known";
  }
  return `last scheduled backup ${duration(Math.min(...ages))} ago`;
}

/** @param {ScreenProps} props */
export function Overview({ cluster, session, tenant }) {
  const overview = useQuery("DescribeOverview");
  const [status, totals] = [cluster.data, overview.data];
  const nouns = /** @type {const} */ (["queue", "topic", "connection"]);
  const objects = totals ? nouns.map((noun) => count(totals[`${noun}s`], noun)) : [];
  const about = [`Tenant ${tenant}`, ...objects, status && lastBackup(status, session)].filter(Boolean).join(" · ");
  const backlogs = html`
    <div class="columns">
      <${Backlogs} title="Largest backlogs" sort="messages" />
      <${Backlogs} title="Oldest backlogs" sort="oldest" />
    </div>`;
  return html`
    <${Heading} title="Overview" about=${about} />
    ${answered(cluster, (status) => html`<${Attention} status=${status} session=${session} tenant=${tenant} />`)}
    ${!overview.error && backlogs}
    ${answered(overview, (counts) => html`<${Activity} counts=${counts} />`)}
    <div class="columns">
      ${status && nodesOf(status).map((node) => nodeCard(node, status, session))}
      ${status?.standby && standbyCard(status.standby)}
    </div>
    <${Plugins} session=${session} />`;
}
