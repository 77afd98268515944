/* SPDX-License-Identifier: Apache-2.0 */

import { may } from "../api.js";
import { nameText } from "../format.js";
import { html } from "../lib/preact.js";
import { Tail } from "../message/tail.js";
import { Trace } from "../message/trace.js";
import { Activity } from "../parts/activity.js";
import { answered, Heading, NotFound, tabsOf, topicLink } from "../parts/blocks.js";
import { AddressSettings } from "../parts/settings.js";
import { useQuery } from "../query.js";
import { Attributes } from "../queue/attributes.js";
import { Balance } from "../queue/balance.js";
import { QueueButtons } from "../queue/buttons.js";
import { Consumers } from "../queue/consumers.js";
import { Messages } from "../queue/messages.js";

/** @param {{ queue: QueueRow, timeMillis: number, parameters: Texts }} props */
function Found({ queue, timeMillis, parameters }) {
  const hasTrace = queue.queueId && queue.kind !== "subscription" && may(queue, "trace");
  const [tabs, open] = tabsOf("queue", parameters, [
    { id: "activity", title: "Activity", view: Consumers },
    may(queue, "browse") && { id: "messages", title: "Messages", view: Messages },
    may(queue, "browse") && { id: "tail", title: "Tail", view: Tail },
    { id: "balance", title: "Balance", view: Balance },
    { id: "attributes", title: "Attributes", view: Attributes },
    queue.kind !== "temporary" && { id: "settings", title: "Address settings", view: AddressSettings },
    hasTrace && { id: "trace", title: "Trace", view: Trace },
  ]);
  const kind = queue.kind === "subscription" ? html`subscription to ${topicLink(queue.address)}` : queue.kind;
  return html`
    <${Heading} title=${queue.queueName} about=${queue.shard === undefined ? kind : html`${kind} on shard ${queue.shard}`}>
      <${QueueButtons} queue=${queue} timeMillis=${timeMillis} />
    <//>
    ${queue.paused === 1 && html`<p class="notice warn">This queue is paused and delivers no messages.</p>`}
    ${tabs}
    <${Activity} counts=${{ ...queue, timeMillis }} charts=${open.id === "activity"} />
    <${open.view} queue=${queue} address=${queue.address} parameters=${parameters} />`;
}

/** @param {ScreenProps} props */
export function Queue({ parameters, tenant }) {
  const query = useQuery("DescribeQueues", { queueName: parameters.name, withBalance: 1, withSize: 1 });
  return answered(query, ({ queueList: [queue], timeMillis }) =>
    queue
      ? html`<${Found} queue=${queue} timeMillis=${timeMillis} parameters=${parameters} />`
      : html`<${NotFound}>The tenant ${tenant} has no queue ${nameText(parameters.name)} that you may see.<//>`,
  );
}
