/* SPDX-License-Identifier: Apache-2.0 */

import { html, useEffect, useRef, useState } from "../lib/preact.js";
import { link } from "../route.js";
import { isSharded, leaderless, leaderOf, shardNames } from "../shards.js";

const THIS_MACHINE = /^(0\.0\.0\.0|\[::1?]|127\.[\d.]+|localhost)$/;

/** @param {{ error?: CallError | false }} props */
export function Problem({ error }) {
  return error && html`<p class="notice bad" role="alert">${error.message}</p>`;
}

/**
 * Returns the console URL of a node. A wildcard or loopback host is replaced, because the node reports its bind address
 * and the session cookie is valid for only one host name.
 * @param {Replica} node
 */
function consoleOf(node) {
  const url = new URL(node.console ?? "");
  if (THIS_MACHINE.test(url.hostname)) {
    const host = node.address.replace(/:\d+$/, "");
    url.hostname = THIS_MACHINE.test(host) ? location.hostname : host;
  }
  url.hash = location.hash;
  return url;
}

/** @param {{ nodes: Replica[] }} props */
function NodeGone({ nodes }) {
  const others = nodes.filter((node) => node.console?.startsWith("http") && consoleOf(node).host !== location.host);
  return html`
    <p class="notice bad row" role="alert">
      <span>This node is not responding. The data shown is out of date. Retrying automatically.</span>
      ${others.map((node) => html`<a href=${consoleOf(node).href}>Switch to ${node.id}</a>`)}
    </p>`;
}

/** @param {{ status: Cluster }} props */
function NoLeader({ status }) {
  if (!isSharded(status)) {
    return html`
      <p class="notice warn" role="alert">
        The cluster has no leader. Queues are unavailable until a majority of the nodes elects one.
      </p>`;
  }
  const shards = leaderless(status);
  const metadata = shards.includes(status.shards[0]) && "Tenants and users cannot be changed.";
  return html`
    <p class="notice warn" role="alert">
      There is no leader for <a href=${link("shards")}>${shardNames(shards)}</a>. The tenants there are unavailable
      until a majority of the replicas elects one, so lists and counts may be incomplete or out of date. ${metadata}
    </p>`;
}

/**
 * Returns a description of the latest leader changes, if any, and a function that dismisses it.
 * @param {Cluster | undefined} status
 * @returns {[string, () => void]}
 */
function useLeaderChange(status) {
  const known = useRef(new Map());
  const [changes, setChanges] = useState(/** @type {Texts} */ ({}));
  useEffect(() => {
    for (const shard of status?.shards ?? []) {
      const [before, leader] = [known.current.get(shard.shard), leaderOf(shard)];
      if (before && leader && leader !== before) {
        const subject = isSharded(status) ? `The leader of shard ${shard.shard}` : "The leader";
        setChanges((told) => ({ ...told, [shard.shard]: `${subject} changed from ${before} to ${leader}.` }));
      }
      known.current.set(shard.shard, leader ?? before);
    }
  }, [status]);
  const text = Object.values(changes).join(" ");
  return [
    text && `${text} Any move that was running ${isSharded(status) ? "there " : ""}has stopped.`,
    () => setChanges({}),
  ];
}

/**
 * Shows a notice when this node is unreachable, when a shard has no leader, or when a leader has changed.
 * @param {{ cluster: Query<Cluster> }} props
 */
export function ClusterNotice({ cluster: { data: status, error } }) {
  const [change, dismiss] = useLeaderChange(status);
  if (error?.status === 0) {
    return html`<${NodeGone} nodes=${status?.shards[0].replicas ?? []} />`;
  }
  if (status && leaderless(status).length > 0) {
    return html`<${NoLeader} status=${status} />`;
  }
  return (
    change &&
    html`
      <p class="notice row" role="status">
        <span class="grow">${change}</span>
        <button onClick=${dismiss}>Dismiss</button>
      </p>`
  );
}
