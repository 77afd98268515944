/* SPDX-License-Identifier: Apache-2.0 */

import { errorOf } from "../api.js";
import { html } from "../lib/preact.js";
import { answered, Facts, opener } from "../parts/blocks.js";
import { openDialog } from "../parts/dialog.js";
import { Field, Revision, requireEdits } from "../parts/form.js";
import { usePolled, useQuery } from "../query.js";
import { link } from "../route.js";
import { atItsInput, roleFields, rolesIn } from "./roles.js";

const KEY_BYTES = 20;

/**
 * Gives a user a new key and shows it. The page generates the key, so that a lost response does not lose a valid one.
 * @param {string} user Empty if the server generates the name.
 * @param {(key: string) => Promise<{ user: string }>} assign
 */
async function withNewKey(user, assign) {
  const key = crypto.getRandomValues(new Uint8Array(KEY_BYTES)).toHex();
  /** @type {(name: string, doubt?: View) => void} */
  const show = (name, doubt) =>
    openDialog({
      title: "Copy the key now",
      isKept: true,
      isGlobal: true,
      body: html`
        ${doubt}
        <p>The console will not show it again.</p>
        <${Facts} of=${{ User: name ? html`<code>${name}</code>` : "a generated name, which the list of users shows", Key: html`<code>${key}</code>` }} />`,
    });
  try {
    const assigned = await assign(key);
    show(assigned.user);
    return assigned.user;
  } catch (error) {
    if (errorOf(error).isUnknown) {
      show(
        user,
        html`<p class="notice warn">The outcome is unknown. Try this key before you repeat the action or remove a key.</p>`,
      );
    }
    throw error;
  }
}

export function askToAdd() {
  openDialog({
    title: "New user",
    submit: "Add",
    body: html`
      <${Field} label="Name" name="user" placeholder="generated if empty"
        hint="Only CMQ SDKs need a name that begins with AKID." />
      ${roleFields([])}
      <p>Fill in at least one of the three. The user may do nothing else.</p>`,
    perform: async ({ call, values }) => {
      const added = await withNewKey(values.user, (key) =>
        call("AddUser", { user: values.user, key, roles: rolesIn(values) }).catch(atItsInput(values)),
      );
      return `Added ${added}.`;
    },
  });
}

/**
 * After a conflict, the inputs follow the user's new settings.
 * @param {{ listed: User, children: (user: User) => View }} props
 */
function Settings({ listed, children }) {
  const { data } = useQuery("DescribeUsers", {}, { live: false });
  const user = data?.userList.find((one) => one.user === listed.user && one.tenant === listed.tenant) ?? listed;
  return html`<${Revision} of=${user} />${children(user)}`;
}

/** @param {User} listed */
function askForRoles(listed) {
  const { user } = listed;
  openDialog({
    title: `Roles of ${user}`,
    submit: "Save",
    body: html`
      <${Settings} listed=${listed}>${(/** @type {User} */ { roles }) => roleFields(roles)}<//>
      <p>Removing an address or a role closes the user's connections.</p>`,
    perform: async ({ call, values, edits }) => {
      requireEdits(edits);
      await call("SetRoles", { user, roles: rolesIn(values), ifRevision: values.ifRevision }).catch(atItsInput(values));
      return `Saved the roles of ${user}.`;
    },
  });
}

/** @param {User} listed */
function askForNear(listed) {
  const { user } = listed;
  /** @param {User} settings */
  const input = ({ near }) => html`
    <${Field} label="Near" name="near" initial=${near} placeholder="the tenant's home shard"
      hint="A queue or topic. The shard that has it serves the user's JMS, AMQP, STOMP and MQTT connections." />`;
  openDialog({
    title: `Shard of ${user}`,
    submit: "Save",
    body: html`
      <${Settings} listed=${listed}>${input}<//>
      <p>If this changes the user's shard, the user's connections are closed.</p>`,
    perform: async ({ call, values, edits }) => {
      requireEdits(edits);
      await call("SetNear", { user, ...values });
      return `Saved the shard of ${user}.`;
    },
  });
}

/**
 * Counts what depends on a user.
 * @param {{ user: string, withSubscriptions?: boolean }} props
 */
function Dependents({ user, withSubscriptions }) {
  const query = usePolled(user, async (call) => ({
    "Open connections": (await call("DescribeConnections", { user, limit: 1 })).totalCount,
    "Subscriptions that stop delivering": withSubscriptions
      ? (await call("DescribeSubscriptions", { owner: user, limit: 1 })).totalCount
      : undefined,
  }));
  return answered(query, (facts) => html`<${Facts} of=${facts} />`);
}

/**
 * @param {User} credential
 * @param {boolean} isOwn
 */
function askToRotate({ user, keys, keyRevision }, isOwn) {
  openDialog({
    title: `Rotate the key of ${user}`,
    submit: "Rotate",
    isSnapshot: true,
    danger: true,
    body: html`
      <${Field} label="The present key" name="overlap" as="select"
        hint="A key that ends also ends the connections and sessions that use it.">
        ${keys === 1 && html`<option value="1">stays valid until you remove it</option>`}
        ${!isOwn && html`<option value="0">ends now</option>`}
      <//>
      ${keys > 1 && html`<p class="notice warn">Both keys end now. For another overlap, first move the applications to the newer key and remove the older one.</p>`}
      <${Dependents} user=${user} />`,
    perform: async ({ call, values: { overlap } }) => {
      await withNewKey(user, (key) => call("RotateKey", { user, key, overlap, keyRevision }));
      return overlap === "1"
        ? "Remove the older key once all applications have the new one."
        : "The previous key has ended.";
    },
  });
}

/** @param {User} credential */
function askToRemoveKey({ user, keyRevision }) {
  openDialog({
    title: `Remove the older key of ${user}`,
    submit: "Remove key",
    isSnapshot: true,
    danger: true,
    body: html`<p>The connections and sessions that still use it are closed immediately.</p><${Dependents} user=${user} />`,
    perform: ({ call }) => call("RemoveOlderKey", { user, keyRevision }).then(() => "Only the newer key is valid now."),
  });
}

/** @param {User} credential */
function askToRemove({ user, keyRevision }) {
  openDialog({
    title: `Remove ${user}`,
    submit: "Remove",
    isSnapshot: true,
    danger: true,
    body: html`
      <p>The user's connections and sessions are closed immediately.</p>
      <${Dependents} user=${user} withSubscriptions />`,
    perform: async ({ call, go }) => {
      await call("RemoveUser", { user, keyRevision });
      go(link("users"));
      return `Removed ${user}.`;
    },
  });
}

/**
 * @param {User} user
 * @param {{ isOwn: boolean, isSharded: boolean }} context
 */
export function userButtons(user, { isOwn, isSharded }) {
  return [
    opener("Roles", () => askForRoles(user)),
    (isSharded || user.near) && opener("Near", () => askForNear(user)),
    !(isOwn && user.keys > 1) && opener("Rotate key", () => askToRotate(user, isOwn)),
    user.keys > 1 && opener("Remove older key", () => askToRemoveKey(user), "danger"),
    !isOwn && opener("Remove", () => askToRemove(user), "danger"),
  ];
}
