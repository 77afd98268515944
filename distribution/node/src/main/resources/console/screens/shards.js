/* SPDX-License-Identifier: Apache-2.0 */

import { number } from "../format.js";
import { html } from "../lib/preact.js";
import { Answered, badge, Card, Heading } from "../parts/blocks.js";
import { Outboxes, useOutboxes } from "../parts/outboxes.js";
import { Placement } from "../parts/placement.js";
import { isBehind, lagOf, roleBadge } from "../parts/replicas.js";
import { figures, Table } from "../parts/table.js";
import { TransferButton } from "../parts/transfer.js";
import { useQuery } from "../query.js";
import { isArriving, isSharded, leaderOf, replicasOf } from "../shards.js";

const isHealthy = (replica) =>
  ["leader", "follower"].includes(replica.role) && replica.state === "ok" && !isBehind(replica);

/** Returns a shard without the targets of moves, and with the member `isUnderReplicated`. */
function summaryOf(shard, placement) {
  return {
    ...shard,
    replicas: shard.replicas.filter(({ role }) => !isArriving({ shard: shard.shard, role })),
    isUnderReplicated: placement?.underReplicated.includes(Number(shard.shard)),
  };
}

function health(shard) {
  if (!leaderOf(shard)) {
    return badge("unavailable", "bad");
  }
  if (!shard.replicas.every(isHealthy)) {
    return badge("degraded", "warn");
  }
  return shard.isUnderReplicated ? badge("under-replicated", "warn") : badge("healthy", "good");
}

const SHARD = { title: "Shard", cell: (row) => `Shard ${row.shard}`, look: "name" };
const SHARD_COLUMNS = [
  SHARD,
  { title: "Status", cell: health },
  { title: "Leader", cell: leaderOf },
  { title: "Healthy replicas", cell: ({ replicas }) => `${replicas.filter(isHealthy).length} of ${replicas.length}` },
  { title: "Tenants", cell: ({ tenants }) => (tenants === undefined ? "All others" : number(tenants)), look: "figure" },
  figures("Term", (shard) => shard.term),
];
const TENANT_COLUMNS = [SHARD, { title: "Tenants", cell: (shard) => shard.tenants, look: "text" }];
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
  const query = useQuery("DescribeShardTenants");
  const table = ({ shardList }) => html`<${Table} columns=${TENANT_COLUMNS} rows=${shardList} />`;
  return html`<${Card} title="Tenants and ranges"><${Answered} query=${query}>${table}<//><//>`;
}

export function Shards({ cluster, session }) {
  const outboxes = useOutboxes(session, cluster.data);
  const transfer = {
    cell: (replica) => html`<${TransferButton} session=${session} replica=${replica} isSharded />`,
    look: "buttons",
  };
  const tables = (status) => html`
    <${Card}><${Table} columns=${SHARD_COLUMNS} rows=${status.shards.map((shard) => summaryOf(shard, status.placement))} /><//>
    ${session.seesCluster && html`<${TenantsAndRanges} />`}
    ${status.placement && html`<${Placement} placement=${status.placement} />`}
    ${session.seesCluster && isSharded(status) && html`<${Outboxes} query=${outboxes} />`}
    <${Card} title="Replicas"><${Table} columns=${[...REPLICA_COLUMNS, transfer]} rows=${replicasOf(status)} /><//>`;
  return html`
    <${Heading} title="Shards" about="Each shard is a Raft group with its own leader. A tenant lives on one shard unless it is spread." />
    <${Answered} query=${cluster}>${tables}<//>`;
}
