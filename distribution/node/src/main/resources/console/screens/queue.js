/* SPDX-License-Identifier: Apache-2.0 */

import { html } from "../lib/preact.js";
import { Activity } from "../parts/activity.js";
import { Answered, Heading } from "../parts/blocks.js";
import { AddressSettings } from "../parts/settings.js";
import { useQuery } from "../query.js";
import { Attributes } from "../queue/attributes.js";
import { Balance } from "../queue/balance.js";
import { QueueButtons } from "../queue/buttons.js";
import { Consumers } from "../queue/consumers.js";
import { Messages } from "../queue/messages.js";
import { Trace } from "../queue/trace.js";
import { link } from "../route.js";

const Settings = ({ queue }) => html`<${AddressSettings} address=${queue.address} />`;

const TABS = [
  { id: "activity", title: "Activity", view: Consumers },
  { id: "messages", title: "Messages", view: Messages },
  { id: "balance", title: "Balance", view: Balance },
  { id: "attributes", title: "Attributes", view: Attributes },
  { id: "settings", title: "Address settings", view: Settings, needsAddress: true },
  { id: "trace", title: "Trace", view: Trace, needsTrace: true },
];

function Found({ queue, timeMillis, parameters }) {
  const name = queue.queueName;
  const hasOwnTrace = queue.queueId && queue.kind !== "subscription";
  const tabs = TABS.filter(
    (tab) => (hasOwnTrace || !tab.needsTrace) && (queue.kind !== "temporary" || !tab.needsAddress),
  );
  const open = tabs.find((tab) => tab.id === parameters.tab) ?? TABS[0];
  const entry = (tab) =>
    html`<a href=${link("queue", { name, tab: tab.id })} aria-current=${tab === open}>${tab.title}</a>`;
  const topic = html`subscription to <a href=${link("topic", { name: queue.address })}>${queue.address}</a>`;
  const kind = queue.kind === "subscription" ? topic : queue.kind;
  return html`
    <${Heading} title=${name} about=${queue.shard === undefined ? kind : html`${kind} on shard ${queue.shard}`}>
      <${QueueButtons} queue=${queue} timeMillis=${timeMillis} />
    <//>
    ${queue.paused === 1 && html`<p class="notice warn">This queue is paused and delivers no messages.</p>`}
    <nav class="tabs" aria-label="Queue views">${tabs.map(entry)}</nav>
    <${Activity} counts=${{ ...queue, timeMillis }} charts=${open === TABS[0]} />
    <${open.view} queue=${queue} parameters=${parameters} />`;
}

export function Queue({ parameters }) {
  const query = useQuery("DescribeQueues", { queueName: parameters.name, withBalance: 1, withSize: 1 });
  const shown = ({ queueList: [queue], timeMillis }) =>
    queue
      ? html`<${Found} queue=${queue} timeMillis=${timeMillis} parameters=${parameters} />`
      : html`<${Heading} title=${parameters.name} about="The queue does not exist, or you lack permission to view it." />`;
  return html`<${Answered} query=${query}>${shown}<//>`;
}
