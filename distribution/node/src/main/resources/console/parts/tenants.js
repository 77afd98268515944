/* SPDX-License-Identifier: Apache-2.0 */
import { actFor, call } from "../api.js";
import { html, useEffect, useState } from "../lib/preact.js";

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

/** The tenant selector, shown only to users who can access more than one tenant. */
export function TenantFilter({ tenant, onChoice }) {
  const [known, setKnown] = useState([]);
  useEffect(() => {
    call("DescribeTenants", { tenant: undefined, limit: 1000 }).then(
      (reply) => setKnown(reply.tenantList.map((one) => one.tenantName)),
      () => setKnown([]),
    );
  }, []);
  const names = [...new Set([...known, tenant])];
  const choice = html`
    <select aria-label="Tenant" value=${tenant} onChange=${(event) => onChoice(event.target.value)}>
      ${names.map((name) => html`<option value=${name}>${name}</option>`)}
    </select>`;
  return names.length > 1 && choice;
}
