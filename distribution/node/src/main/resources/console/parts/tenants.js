/* SPDX-License-Identifier: Apache-2.0 */

import { html } from "../lib/preact.js";
import { useQuery } from "../query.js";
import { link } from "../route.js";

/**
 * The tenant selector, shown only to users who can access more than one tenant. It opens a list, because another
 * tenant's object of the same name is a different object. The tenants cannot be listed while shard 0 is unavailable;
 * the selector then says so until a retry succeeds.
 * @param {{ session: Session, tenant: string, isSharded: boolean, screen: string }} props
 */
export function TenantFilter({ session, tenant, isSharded, screen }) {
  const { data, error } = useQuery("DescribeTenants", { tenant: undefined, limit: 1000 }, { live: false });
  const known = data?.tenantList.map((one) => one.tenantName) ?? [];
  const names = [...new Set([...known, session.tenant, tenant])];
  const isIncomplete = isSharded && error?.isPassing;
  /** @param {{ target: HTMLSelectElement }} event */
  const choose = ({ target }) => location.assign(link(screen, { tenant: target.value }));
  const choice = html`
    <select aria-label="Tenant" value=${tenant} onChange=${choose}>
      ${names.map((name) => html`<option value=${name}>${name}</option>`)}
      ${isIncomplete && html`<option disabled>(list incomplete)</option>`}
    </select>`;
  return (names.length > 1 || isIncomplete) && choice;
}
