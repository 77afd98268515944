/* SPDX-License-Identifier: Apache-2.0 */

import { call } from "../api.js";
import { bytes, number } from "../format.js";
import { html } from "../lib/preact.js";
import { badge, Heading } from "../parts/blocks.js";
import { openDialog } from "../parts/dialog.js";
import { changesOf, Field, Switch } from "../parts/form.js";
import { List, useList } from "../parts/list.js";
import { BYTES, parseQuantities, quantityFields } from "../parts/quantities.js";
import { figures } from "../parts/table.js";
import { isSharded } from "../shards.js";

/** Tenants are managed as the user's own tenant, whichever one the menu has selected. */
const AS_ONESELF = { tenant: undefined };

const LIMITS = {
  maxQps: { label: "Requests per second" },
  maxBps: { label: "Bytes sent per second", units: BYTES },
  maxQueues: { label: "Queues" },
  maxTopics: { label: "Topics" },
  maxSubscriptions: { label: "Subscriptions" },
  maxConnections: { label: "Connections" },
  maxLeased: { label: "Messages leased over HTTP" },
  maxDelayed: { label: "Delayed messages" },
};

const limitsOf = (tenant) => Object.fromEntries(Object.keys(LIMITS).map((name) => [name, `${tenant[name] ?? ""}`]));
const limitInputs = (initial) => html`<div class="pairs">${quantityFields(LIMITS, initial)}</div>`;
const limitChanges = (initial, values) => changesOf(initial, parseQuantities(LIMITS, values));

function askToCreate(status) {
  const initial = limitsOf({});
  const shards =
    isSharded(status) &&
    html`
      <${Field} label="Shard" name="shard" as="select">
        <option value="">the one with the fewest tenants</option>
        ${status.shards.map(({ shard }) => html`<option value=${shard}>Shard ${shard}</option>`)}
      <//>`;
  openDialog({
    title: "New tenant",
    submit: "Create",
    body: html`
      <${Field} label="Name" name="tenantName" required hint="Lowercase letters, digits and hyphens." />
      ${shards}${limitInputs(initial)}`,
    perform: async (values) => {
      const { tenantName, shard } = values;
      await call("CreateTenant", { ...AS_ONESELF, tenantName, shard, ...limitChanges(initial, values) });
      return `Created tenant ${tenantName}.`;
    },
  });
}

function askForLimits(tenant) {
  const { tenantName } = tenant;
  const initial = { ...limitsOf(tenant), spread: `${tenant.spread ?? 0}` };
  openDialog({
    title: `Limits of ${tenantName}`,
    submit: "Save",
    body: html`
      ${limitInputs(initial)}
      <${Switch} label="Spread" name="spread" initial=${initial.spread}
        hint="Allows splits that divide the tenant's queues and topics among several shards." />
      <p>Lowering a limit removes nothing that already exists.</p>`,
    perform: async (values) => {
      await call("SetTenantAttributes", { ...AS_ONESELF, tenantName, ...limitChanges(initial, values) });
      return `Saved the limits of ${tenantName}.`;
    },
  });
}

function askToDelete({ tenantName }, onDeleted) {
  openDialog({
    title: `Delete ${tenantName}`,
    submit: "Delete",
    danger: true,
    body: html`<p>The tenant must not have any users, queues, topics or dead letters.</p>`,
    perform: async () => {
      await call("DeleteTenant", { ...AS_ONESELF, tenantName });
      onDeleted(tenantName);
      return `Deleted tenant ${tenantName}.`;
    },
  });
}

/** A column with the usage of a resource and its limit, which is highlighted once it is reached. */
function usage(title, used, limit) {
  const cell = (row) => {
    if (row[limit] === undefined) {
      return number(row[used]);
    }
    const text = `${number(row[used])} of ${number(row[limit])}`;
    return row[used] >= row[limit] ? badge(text, "warn") : text;
  };
  return { title, cell, look: "figure" };
}

function ratesOf({ maxQps, maxBps }) {
  return [maxQps && `${number(maxQps)} requests/s`, maxBps && `${bytes(maxBps)}/s`].filter(Boolean).join(", ");
}

function nameOf({ tenantName, spread, unavailable }) {
  return html`${tenantName} ${spread && badge("spread")} ${unavailable && badge("unavailable", "bad")}`;
}

const SHARD = figures("Shard", (row) => row.shard);
const USAGE = [
  figures("Messages", (row) => row.messages),
  usage("Queues", "queues", "maxQueues"),
  usage("Topics", "topics", "maxTopics"),
  usage("Subscriptions", "subscriptions", "maxSubscriptions"),
  usage("Connections", "connections", "maxConnections"),
  // Unlike the count of a queue, this quota leaves out the messages that consumers of other protocols hold.
  usage("HTTP leases", "leased", "maxLeased"),
  usage("Delayed", "delayed", "maxDelayed"),
  { title: "Rate limits", cell: ratesOf, look: "text" },
  figures("Throttled", (row) => row.throttledTotal),
];

export function Tenants({ session, cluster, tenant, onTenantChoice }) {
  const query = useList("DescribeTenants", AS_ONESELF);
  const mayManage = session.tenant === "default";
  const deleted = (name) => name === tenant && onTenantChoice(session.tenant);
  const buttons = (row) => html`
    <div class="row end">
      <button disabled=${Boolean(row.unavailable)} onClick=${() => askForLimits(row)}>Limits…</button>
      <button class="danger" disabled=${row.tenantName === "default"} onClick=${() => askToDelete(row, deleted)}>
        Delete…
      </button>
    </div>`;
  const columns = [
    { title: "Name", cell: nameOf, look: "name" },
    query.data?.tenantList.some((row) => "shard" in row) && SHARD,
    ...USAGE,
    mayManage && { cell: buttons, look: "buttons" },
  ].filter(Boolean);
  return html`
    <${Heading} title="Tenants" about="Each tenant has its own queues, topics, users and limits.">
      ${mayManage && html`<button class="primary" onClick=${() => askToCreate(cluster.data)}>New tenant…</button>`}
    <//>
    <${List} query=${query} list="tenantList" columns=${columns} keyOf=${(row) => row.tenantName} />`;
}
