/* SPDX-License-Identifier: Apache-2.0 */

import { call } from "../api.js";
import { html } from "../lib/preact.js";
import { badge, Facts, Heading } from "../parts/blocks.js";
import { openDialog } from "../parts/dialog.js";
import { Field } from "../parts/form.js";
import { List, page } from "../parts/list.js";
import { figures } from "../parts/table.js";
import { useQuery } from "../query.js";
import { isSharded } from "../shards.js";

const SEND = "quorummq-send:";
const CONSUME = "quorummq-consume:";

const withPrefix = (prefix, text = "") =>
  text
    .split(/[\s,]+/)
    .filter(Boolean)
    .map((word) => prefix + word);

const rolesIn = ({ send, consume, roles }) =>
  [...withPrefix(SEND, send), ...withPrefix(CONSUME, consume), ...withPrefix("", roles)].join();

function roleFields(roles) {
  const addresses = (prefix) =>
    roles.filter((role) => role.startsWith(prefix)).map((role) => role.slice(prefix.length));
  const others = roles.filter((role) => !role.startsWith(SEND) && !role.startsWith(CONSUME));
  return html`
    <${Field} label="May send to" name="send" initial=${addresses(SEND).join(", ")}
      hint="Comma-separated queues, topics or patterns, such as orders." />
    <${Field} label="May consume from" name="consume" initial=${addresses(CONSUME).join(", ")}
      hint="For example billing.#, where # stands for any number of words and * for one." />
    <${Field} label="Roles" name="roles" initial=${others.join(", ")}
      hint="Comma-separated roles from broker.xml, or quorummq-viewer, quorummq-full-access or quorummq-admin." />`;
}

function askToAdd() {
  openDialog({
    title: "New user",
    submit: "Add",
    body: html`
      <${Field} label="Name" name="user" placeholder="generated if empty"
        hint="Only CMQ SDKs need a name that begins with AKID." />
      ${roleFields([])}
      <p>Fill in at least one of the three. The user may do nothing else.</p>`,
    perform: async (values) => {
      const { user, key } = await call("AddUser", { user: values.user, roles: rolesIn(values) });
      const facts = { User: html`<code>${user}</code>`, Key: html`<code>${key}</code>` };
      openDialog({
        title: "Copy the key now",
        body: html`<p>The console will not show it again.</p><${Facts} of=${facts} />`,
      });
    },
  });
}

function askForRoles({ user, roles }) {
  openDialog({
    title: `Roles of ${user}`,
    submit: "Save",
    body: html`${roleFields(roles)}<p>Removing an address or a role closes the user's connections.</p>`,
    perform: (values) => call("SetRoles", { user, roles: rolesIn(values) }).then(() => `Saved the roles of ${user}.`),
  });
}

function askForNear({ user, near }) {
  openDialog({
    title: `Shard of ${user}`,
    submit: "Save",
    body: html`
      <${Field} label="Near" name="near" initial=${near} placeholder="the tenant's home shard"
        hint="A queue or topic. The shard that has it serves the user's JMS, AMQP, STOMP and MQTT connections." />
      <p>If this changes the user's shard, the user's connections are closed.</p>`,
    perform: (values) => call("SetNear", { user, near: values.near }).then(() => `Saved the shard of ${user}.`),
  });
}

function askToRemove({ user }) {
  openDialog({
    title: `Remove ${user}`,
    submit: "Remove",
    danger: true,
    body: html`<p>The user's connections and sessions are closed immediately.</p>`,
    perform: () => call("RemoveUser", { user }).then(() => `Removed ${user}.`),
  });
}

function rolesOf({ roles, unlimited }) {
  const badges = [...roles.map((role) => badge(role)), ...(unlimited ? [badge("full access", "warn")] : [])];
  return badges.length === 0 ? "none" : html`<div class="row">${badges}</div>`;
}

/** Filters and paginates in the browser, because all credentials are in one small file that is returned whole. */
function pageOf({ userList }, tenant) {
  const { searchWord = "", offset, limit } = page();
  const found = userList
    .filter((user) => user.tenant === tenant)
    .filter(({ user, roles }) => `${user} ${roles}`.toLowerCase().includes(searchWord.toLowerCase()));
  return { userList: found.slice(offset, offset + limit), totalCount: found.length };
}

export function Users({ session, tenant, cluster }) {
  const { data, error } = useQuery("DescribeUsers");
  const showsNear = isSharded(cluster.data) || data?.userList.some((row) => row.near);
  const buttons = (row) => html`
    <div class="row end">
      <button onClick=${() => askForRoles(row)}>Roles…</button>
      ${showsNear && html`<button onClick=${() => askForNear(row)}>Near…</button>`}
      <button class="danger" disabled=${row.user === session.user} onClick=${() => askToRemove(row)}>Remove…</button>
    </div>`;
  const columns = [
    { title: "User", cell: (row) => row.user, look: "name" },
    { title: "Roles", cell: rolesOf, look: "text" },
    ...(showsNear ? [{ title: "Near", cell: (row) => row.near, look: "text" }] : []),
    figures("Keys", (row) => row.keys),
    ...(session.administrator ? [{ cell: buttons, look: "buttons" }] : []),
  ];
  const about = "Credentials are valid for all protocols. A user may do only what its roles grant.";
  return html`
    <${Heading} title="Users" about=${about}>
      ${data && session.administrator && html`<button class="primary" onClick=${askToAdd}>New user…</button>`}
    <//>
    <${List} query=${{ data: data && pageOf(data, tenant), error }} list="userList" columns=${columns}
      keyOf=${(row) => row.user} />`;
}
