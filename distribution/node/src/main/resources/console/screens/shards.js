/* SPDX-License-Identifier: Apache-2.0 */

import { number } from "../format.js";
import { html } from "../lib/preact.js";
import { answered, badge, Card, Heading, NotFound } from "../parts/blocks.js";
import { Outboxes, useOutboxes } from "../parts/outboxes.js";
import { Placement } from "../parts/placement.js";
import { isBehind, lagOf, roleBadge } from "../parts/replicas.js";
import { actions, figures, table } from "../parts/table.js";
import { transferButton } from "../parts/transfer.js";
import { useQuery } from "../query.js";
import { isArriving, isSharded, leaderOf, replicasOf } from "../shards.js";

/** @param {Replica} replica */
const isHealthy = (replica) =>
  ["leader", "follower"].includes(replica.role) && replica.state === "ok" && !isBehind(replica);

/**
 * Returns a shard without the targets of moves, and with the member `isUnderReplicated`.
 * @param {Shard} shard
 * @param {globalThis.Placement | undefined} placement
 */
function summaryOf(shard, placement) {
  return {
    ...shard,
    replicas: shard.replicas.filter(({ role }) => !isArriving({ shard: shard.shard, role })),
    isUnderReplicated: placement?.underReplicated.includes(Number(shard.shard)),
  };
}

/** @param {ReturnType<typeof summaryOf>} shard */
function health(shard) {
  if (!leaderOf(shard)) {
    return badge("unavailable", "bad");
  }
  if (!shard.replicas.every(isHealthy)) {
    return badge("degraded", "warn");
  }
  return shard.isUnderReplicated ? badge("under-replicated", "warn") : badge("healthy", "good");
}

/** @type {Column<{ shard: string | number }>} */
const SHARD = { title: "Shard", cell: (row) => `Shard ${row.shard}`, look: "name" };

/** @type {Column<ReturnType<typeof summaryOf>>[]} */
const SHARD_COLUMNS = [
  SHARD,
  { title: "Status", cell: health },
  { title: "Leader", cell: leaderOf },
  { title: "Healthy replicas", cell: ({ replicas }) => `${replicas.filter(isHealthy).length} of ${replicas.length}` },
  { title: "Tenants", cell: ({ tenants }) => (tenants === undefined ? "All others" : number(tenants)), look: "figure" },
  figures("Term", (shard) => shard.term),
];

/** @type {Column<{ shard: number, tenants: string }>[]} */
const TENANT_COLUMNS = [SHARD, { title: "Tenants", cell: (shard) => shard.tenants, look: "text" }];

/** @type {Column<ShardReplica>[]} */
const REPLICA_COLUMNS = [
  SHARD,
  { title: "Node", cell: (replica) => replica.id },
  { title: "Role", cell: roleBadge },
  { title: "Address", cell: (replica) => replica.address },
  figures("Applied", (replica) => (replica.applied < 0 ? undefined : replica.applied)),
  { title: "Lag", cell: lagOf, look: "figure" },
  { title: "State", cell: (replica) => replica.state, look: "text" },
];

function TenantsAndRanges() {
  const rows = answered(useQuery("DescribeShardTenants"), ({ shardList }) => table(TENANT_COLUMNS, shardList));
  return html`<${Card} title="Tenants and ranges">${rows}<//>`;
}

/** @param {ScreenProps} props */
export function Shards({ cluster, session }) {
  const outboxes = useOutboxes(session, cluster.data);
  if (session.tenant !== "default") {
    return html`<${NotFound}>Only users of the default tenant can see the shards.<//>`;
  }
  const transfer = actions((/** @type {ShardReplica} */ replica) => transferButton(session, replica, true));
  /** @param {Cluster} status */
  const tables = (status) => html`
    <${Card}>${table(
      SHARD_COLUMNS,
      status.shards.map((shard) => summaryOf(shard, status.placement)),
    )}<//>
    ${session.seesCluster && html`<${TenantsAndRanges} />`}
    ${status.placement && html`<${Placement} placement=${status.placement} />`}
    ${session.seesCluster && isSharded(status) && html`<${Outboxes} query=${outboxes} />`}
    <${Card} title="Replicas">${table([...REPLICA_COLUMNS, transfer], replicasOf(status))}<//>`;
  return html`
    <${Heading} title="Shards" about="Each shard is a Raft group with its own leader. A tenant lives on one shard unless it is spread." />
    ${answered(cluster, tables)}`;
}
