/* SPDX-License-Identifier: Apache-2.0 */
import { actFor } from "../api.js";
import { html, useState } from "../lib/preact.js";
import { useQuery } from "../query.js";

const KEY = "tenant";

/**
 * Returns the selected tenant and a function that changes it. The selection survives a reload, because the same URL
 * would otherwise refer to a different queue.
 */
export function useTenant(session) {
  const key = `${KEY} ${session.user}`;
  const [tenant, setTenant] = useState(sessionStorage.getItem(key) ?? session.tenant);
  actFor(tenant === session.tenant ? undefined : tenant);
  const choose = (name) => {
    sessionStorage.setItem(key, name);
    setTenant(name);
  };
  return [tenant, choose];
}

/**
 * The tenant selector, shown only to users who can access more than one tenant. The tenants cannot be listed while
 * shard 0 is unavailable; the selector then says so until a retry succeeds.
 */
export function TenantFilter({ session, tenant, isSharded, onChoice }) {
  const { data, error } = useQuery("DescribeTenants", { tenant: undefined, limit: 1000 }, { live: false });
  const known = data?.tenantList.map((one) => one.tenantName) ?? [];
  const names = [...new Set([...known, session.tenant, tenant])];
  const isIncomplete = isSharded && error?.isPassing;
  const choice = html`
    <select aria-label="Tenant" value=${tenant} onChange=${(event) => onChoice(event.target.value)}>
      ${names.map((name) => html`<option value=${name}>${name}</option>`)}
      ${isIncomplete && html`<option disabled>(list incomplete)</option>`}
    </select>`;
  return (names.length > 1 || isIncomplete) && choice;
}
