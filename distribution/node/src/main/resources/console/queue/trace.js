/* SPDX-License-Identifier: Apache-2.0 */

import { count, time } from "../format.js";
import { html } from "../lib/preact.js";
import { Answered, badge, Card } from "../parts/blocks.js";
import { Field, Form } from "../parts/form.js";
import { Table } from "../parts/table.js";
import { refresh, useQuery } from "../query.js";
import { link, refine, route } from "../route.js";

const TONES = { delivered: "accent", deleted: "good", returned: "warn", expired: "bad", "dead-lettered": "bad" };
/** Requests of the REST API and the console are recorded as "by CMQ" too, so the label names what they share. */
const COLUMNS = [
  { title: "Time", cell: (event) => `${time(event.timeMillis)}.${String(event.timeMillis).slice(-3)}` },
  { title: "Stage", cell: (event) => badge(event.stage, TONES[event.stage]) },
  { title: "Message", cell: (event) => event.msgId },
  { title: "Client", cell: (event) => event.client?.replace(/ by CMQ$/, " by HTTP"), look: "text" },
  { title: "Detail", cell: (event) => event.detail, look: "text" },
];
const SUBSCRIPTION = { title: "Subscription", cell: (event) => event.subscriptionName, look: "text" };

/** Searches the trace of a queue or of a topic. */
export function Trace({ queue, topic, parameters }) {
  const traced = queue ? { queueName: queue.queueName } : { topicName: topic.topicName };
  const { msgId = "", since = "", cursor } = parameters;
  const startTime = since && Math.floor(new Date(since) / 1000);
  const query = useQuery("QueryMessageTrace", { ...traced, msgId, startTime, cursor }, { live: false });
  const search = (values) => {
    refine({ ...values, cursor: "" });
    refresh();
  };
  const events = ({ eventList, droppedEvents, nextCursor }) => html`
    ${droppedEvents > 0 && html`<p class="notice warn">${count(droppedEvents, "event")} could not be recorded.</p>`}
    <${Table} columns=${queue ? COLUMNS : [...COLUMNS, SUBSCRIPTION]} rows=${eventList}
      empty=${nextCursor ? "No events found so far." : "No events. To record events, turn on Trace in the Attributes tab."} />
    ${nextCursor && html`<a href=${link(route().screen, { ...parameters, cursor: nextCursor })}>Later events</a>`}`;
  return html`
    <${Card}>
      <${Form} look="filters" submit="Search" onSubmit=${search}>
        <${Field} label="Message ID or JMSMessageID" name="msgId" type="search" initial=${msgId} />
        <${Field} label="Since" name="since" type="datetime-local" initial=${since} />
      <//>
      <${Answered} query=${query}>${events}<//>
    <//>`;
}
