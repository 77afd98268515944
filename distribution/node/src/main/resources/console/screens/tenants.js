/* SPDX-License-Identifier: Apache-2.0 */

import { bytes, number } from "../format.js";
import { html } from "../lib/preact.js";
import { badge, Facts, Heading, opener } from "../parts/blocks.js";
import { openDialog } from "../parts/dialog.js";
import { Field, Revision, requireEdits, Switch, settingsOf } from "../parts/form.js";
import { list, useList } from "../parts/list.js";
import { BYTES, quantityFields } from "../parts/quantities.js";
import { actions, figures, table } from "../parts/table.js";
import { useQuery } from "../query.js";
import { link } from "../route.js";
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

/** @type {(tenant: TenantRow, name: string) => number | undefined} */
const figure = (tenant, name) => /** @type {number | undefined} */ (tenant[name]);

function ShardInput() {
  const status = useQuery("DescribeCluster", {}, { live: false }).data;
  return (
    isSharded(status) &&
    html`
      <${Field} label="Shard" name="shard" as="select">
        <option value="">the one with the fewest tenants</option>
        ${status?.shards.map(({ shard }) => html`<option value=${shard}>Shard ${shard}</option>`)}
      <//>`
  );
}

function askToCreate() {
  openDialog({
    title: "New tenant",
    submit: "Create",
    isGlobal: true,
    body: html`
      <${Field} label="Name" name="tenantName" required hint="Lowercase letters, digits and hyphens." />
      <${ShardInput} />
      <div class="pairs">${quantityFields(LIMITS)}</div>`,
    perform: ({ call, edits }) =>
      call("CreateTenant", { ...AS_ONESELF, ...edits }).then(() => `Created tenant ${edits.tenantName}.`),
  });
}

/**
 * After a conflict, the inputs follow the tenant's new limits.
 * @param {{ listed: TenantRow }} props
 */
function LimitInputs({ listed }) {
  const { tenantName } = listed;
  const query = useQuery("DescribeTenants", { ...AS_ONESELF, searchWord: tenantName, limit: 1000 }, { live: false });
  const tenant = query.data?.tenantList.find((one) => one.tenantName === tenantName) ?? listed;
  const limits = Object.fromEntries(Object.keys(LIMITS).map((name) => [name, `${tenant[name] ?? ""}`]));
  return html`
    <${Revision} of=${tenant} />
    <div class="pairs">${quantityFields(LIMITS, limits)}</div>
    <${Switch} label="Spread" name="spread" initial=${`${tenant.spread ?? 0}`}
      hint="Allows splits that divide the tenant's queues and topics among several shards." />
    <p>Lowering a limit removes nothing that already exists.</p>`;
}

/** @param {TenantRow} tenant */
function askForLimits(tenant) {
  const { tenantName } = tenant;
  openDialog({
    title: `Limits of ${tenantName}`,
    submit: "Save",
    isGlobal: true,
    body: html`<${LimitInputs} listed=${tenant} />`,
    perform: async ({ call, values: { ifRevision }, edits }) => {
      requireEdits(edits);
      await call("SetTenantAttributes", { ...AS_ONESELF, tenantName, ifRevision, ...settingsOf(edits) });
      return `Saved the limits of ${tenantName}.`;
    },
  });
}

/**
 * @param {TenantRow} tenant
 * @param {string} selected The tenant in the URL.
 */
function askToDelete(tenant, selected) {
  const { tenantName } = tenant;
  const [Queues, Topics, Messages] = ["queues", "topics", "messages"].map((name) => number(figure(tenant, name)));
  openDialog({
    title: `Delete the tenant ${tenantName}`,
    submit: "Delete",
    danger: true,
    isGlobal: true,
    isSnapshot: true,
    body: html`
      <p>A tenant can be deleted only when it has no users, queues, topics or dead letters.</p>
      <${Facts} of=${{ Queues, Topics, Messages }} />`,
    perform: async ({ call, go }) => {
      await call("DeleteTenant", { ...AS_ONESELF, tenantName, ifRevision: tenant.revision });
      if (selected === tenantName) {
        go(link("tenants", AS_ONESELF));
      }
      return `Deleted tenant ${tenantName}.`;
    },
  });
}

/**
 * A column with the usage of a resource and its limit, which is highlighted once it is reached.
 * @param {string} title
 * @param {string} usedName
 * @param {string} limitName
 * @returns {Column<TenantRow>}
 */
function usage(title, usedName, limitName) {
  /** @param {TenantRow} row */
  const cell = (row) => {
    const [used, limit] = [figure(row, usedName), figure(row, limitName)];
    if (limit === undefined) {
      return number(used);
    }
    const text = `${number(used)} of ${number(limit)}`;
    return (used ?? 0) >= limit ? badge(text, "warn") : text;
  };
  return { title, cell, look: "figure" };
}

/** @param {TenantRow} tenant */
function ratesOf(tenant) {
  const [requests, sent] = [figure(tenant, "maxQps"), figure(tenant, "maxBps")];
  return [requests && `${number(requests)} requests/s`, sent && `${bytes(sent)}/s`].filter(Boolean).join(", ");
}

/** @param {TenantRow} tenant */
function nameOf({ tenantName, spread, unavailable }) {
  return html`
    <a href=${link("overview", { tenant: tenantName })}>${tenantName}</a> ${Boolean(spread) && badge("spread")}
    ${unavailable && badge("unavailable", "bad")}`;
}

/** @type {Column<TenantRow>[]} */
const USAGE = [
  figures("Messages", (row) => figure(row, "messages")),
  usage("Queues", "queues", "maxQueues"),
  usage("Topics", "topics", "maxTopics"),
  usage("Subscriptions", "subscriptions", "maxSubscriptions"),
  usage("Connections", "connections", "maxConnections"),
  // Unlike the count of a queue, this quota leaves out the messages that consumers of other protocols hold.
  usage("HTTP leases", "leased", "maxLeased"),
  usage("Delayed", "delayed", "maxDelayed"),
  { title: "Rate limits", cell: ratesOf, look: "text" },
  figures("Throttled", (row) => figure(row, "throttledTotal")),
];

/** @param {ScreenProps} props */
export function Tenants({ session, tenant }) {
  /** @param {TenantRow} row */
  const buttons = (row) => [
    !row.unavailable && opener("Limits", () => askForLimits(row)),
    row.tenantName !== "default" && opener("Delete", () => askToDelete(row, tenant), "danger"),
  ];
  /** @param {Responses["DescribeTenants"]} data */
  const view = ({ tenantList }) => {
    const has = (/** @type {string} */ member) => tenantList.some((row) => member in row);
    /** @type {Column<TenantRow>[]} */
    const columns = [
      { title: "Name", cell: nameOf, look: "name" },
      ...(has("shard") ? [figures("Shard", (/** @type {TenantRow} */ row) => figure(row, "shard"))] : []),
      ...(has("messages") ? USAGE : []),
      ...(session.managesTenants ? [actions(buttons)] : []),
    ];
    return table(columns, tenantList, { keyOf: (row) => row.tenantName });
  };
  return html`
    <${Heading} title="Tenants" about="Each tenant has its own queues, topics, users and limits.">
      ${session.managesTenants && opener("New tenant", askToCreate, "primary")}
    <//>
    ${list(useList("DescribeTenants", AS_ONESELF), view)}`;
}
