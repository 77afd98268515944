/* SPDX-License-Identifier: Apache-2.0 */

import { bytes, duration } from "../format.js";
import { html } from "../lib/preact.js";
import { badge, Card } from "./blocks.js";
import { table } from "./table.js";

/** @param {PlacedNode} node */
function stateOf({ draining, silenceSeconds, shards, leads }) {
  if (silenceSeconds > 0) {
    return badge(`${draining ? "draining, " : ""}unreachable for ${duration(silenceSeconds)}`, "bad");
  }
  if (draining) {
    return badge(shards.length + leads.length === 0 ? "drained" : "draining", "warn");
  }
  return badge("ok", "good");
}

/** @param {ReplicaMove} move */
function progressOf({ isRunning, to, copiedBytes, totalBytes }) {
  if (!isRunning) {
    return "planned";
  }
  if (!to || totalBytes <= 0) {
    return "running";
  }
  return `${Math.min(100, Math.floor((100 * copiedBytes) / totalBytes))}% of ${bytes(totalBytes)}`;
}

/** @type {Column<PlacedNode>[]} */
const NODE_COLUMNS = [
  { title: "Node", cell: ({ node }) => node, look: "name" },
  { title: "Zone", cell: ({ zone }) => zone },
  { title: "State", cell: stateOf },
  { title: "Data shards", cell: ({ shards }) => shards.join(", ") || "None" },
  { title: "Leader of", cell: ({ leads }) => leads.map((shard) => `shard ${shard}`).join(", "), look: "text" },
];

/** @type {Column<ReplicaMove>[]} */
const MOVE_COLUMNS = [
  { title: "Shard", cell: ({ shard }) => `Shard ${shard}`, look: "name" },
  { title: "From", cell: ({ from }) => from },
  { title: "To", cell: ({ to }) => to },
  { title: "Progress", cell: progressOf },
  { title: "Reason", cell: ({ reason }) => reason, look: "text" },
];

/**
 * Shows which nodes have the data shards, the planner's moves and obstacles, and the next automatic split.
 * @param {{ placement: globalThis.Placement }} props
 */
export function Placement({ placement }) {
  const { copies, maintenanceSeconds, nodes, running, planned, autoSplit } = placement;
  const obstacles = [...placement.obstacles, ...(autoSplit?.obstacles ?? [])];
  const moves = [...running.map((move) => ({ ...move, isRunning: true })), ...planned];
  const everyNode = copies ? `one on every node, up to ${copies}` : "one on every node";
  const replicas = copies && copies <= nodes.length ? copies : everyNode;
  const maintenance = html`
    <p class="notice warn">Maintenance ends in ${duration(maintenanceSeconds)}. No new move starts until then.</p>`;
  const blocked = html`
    <section class="notice warn">
      <h2>Obstacles</h2>
      <ul>${obstacles.map((obstacle) => html`<li>${obstacle}</li>`)}</ul>
    </section>`;
  return html`
    ${maintenanceSeconds > 0 && maintenance}
    ${autoSplit?.planned.map((step) => html`<p class="notice warn">Planned: ${step}</p>`)}
    ${obstacles.length > 0 && blocked}
    <${Card} title="Nodes">
      <p class="muted">Replicas of each data shard: ${replicas}. Every node has shard 0.</p>
      ${table(NODE_COLUMNS, nodes)}
    <//>
    ${moves.length > 0 && html`<${Card} title="Replica moves">${table(MOVE_COLUMNS, moves)}<//>`}`;
}
