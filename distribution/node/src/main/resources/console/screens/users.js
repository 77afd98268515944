/* SPDX-License-Identifier: Apache-2.0 */

import { html } from "../lib/preact.js";
import { badge, Heading, opener } from "../parts/blocks.js";
import { list, page } from "../parts/list.js";
import { figures, table } from "../parts/table.js";
import { useQuery } from "../query.js";
import { link } from "../route.js";
import { askToAdd } from "../user/buttons.js";

/** @param {User} user */
function rolesOf({ roles, unlimited }) {
  const badges = [...roles.map((role) => badge(role)), ...(unlimited ? [badge("full access", "warn")] : [])];
  return badges.length === 0 ? "none" : html`<div class="row">${badges}</div>`;
}

/** @type {Column<User>[]} */
const COLUMNS = [
  { title: "User", cell: ({ user }) => html`<a href=${link("user", { name: user })}>${user}</a>`, look: "name" },
  { title: "Roles", cell: rolesOf, look: "text" },
  figures("Keys", (row) => row.keys),
];

/**
 * Filters and paginates in the browser, because all credentials are in one small file that is returned whole.
 * @param {User[]} users
 * @param {string} tenant
 */
function pageOf(users, tenant) {
  const { searchWord = "", offset, limit } = page();
  const found = users
    .filter((user) => user.tenant === tenant)
    .filter(({ user, roles }) => `${user} ${roles}`.toLowerCase().includes(searchWord.toLowerCase()));
  return { rows: found.slice(offset, offset + limit), totalCount: found.length };
}

/** @param {ScreenProps} props */
export function Users({ session, tenant }) {
  const { data, error } = useQuery("DescribeUsers");
  const users = list({ data: data && pageOf(data.userList, tenant), error }, ({ rows }) =>
    table(COLUMNS, rows, { keyOf: (row) => row.user, empty: "The tenant has no users." }),
  );
  return html`
    <${Heading} title="Users" about="Credentials are valid for all protocols. A user may do only what its roles grant.">
      ${data && session.administrator && opener("New user", askToAdd, "primary")}
    <//>
    ${users}`;
}
