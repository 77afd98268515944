/* SPDX-License-Identifier: Apache-2.0 */

import { count, time } from "../format.js";
import { html } from "../lib/preact.js";
import { answered, badge, Card } from "../parts/blocks.js";
import { Field, Form } from "../parts/form.js";
import { Moment } from "../parts/quantities.js";
import { table } from "../parts/table.js";
import { refresh, useQuery } from "../query.js";
import { refine, refined } from "../route.js";

/** @type {Texts} */
const TONES = { delivered: "accent", deleted: "good", returned: "warn", expired: "bad", "dead-lettered": "bad" };

/**
 * Requests of the REST API and the console are recorded as "by CMQ" too, so the label names what they share.
 * @type {Column<TraceEvent>[]}
 */
const COLUMNS = [
  { title: "Time", cell: (event) => `${time(event.timeMillis)}.${String(event.timeMillis).slice(-3)}` },
  { title: "Stage", cell: (event) => badge(event.stage, TONES[event.stage]) },
  { title: "Message", cell: (event) => event.msgId },
  { title: "Client", cell: (event) => event.client?.replace(/ by CMQ$/, " by HTTP"), look: "text" },
  { title: "Detail", cell: (event) => event.detail, look: "text" },
];

/** @type {Column<TraceEvent>} */
const SUBSCRIPTION = { title: "Subscription", cell: (event) => event.subscriptionName, look: "text" };

/**
 * Searches the trace of a queue or of a topic.
 * @param {{ queue?: QueueRow, topic?: TopicRow, parameters: Texts }} props
 */
export function Trace({ queue, topic, parameters: { msgId = "", fromMillis, cursor } }) {
  const traced = { queueName: queue?.queueName, topicName: topic?.topicName };
  const startTime = fromMillis && Math.floor(Number(fromMillis) / 1000);
  const query = useQuery("QueryMessageTrace", { ...traced, msgId, startTime, cursor }, { live: false });
  /** @param {Texts} values */
  const search = (values) => {
    refine({ ...values, cursor: "" });
    refresh();
  };
  const events = answered(query, ({ eventList, droppedEvents, nextCursor }) => {
    const empty = nextCursor
      ? "No events found so far."
      : "No events. They are recorded while the attribute Trace is on.";
    return html`
      ${droppedEvents > 0 && html`<p class="notice warn">${count(droppedEvents, "event")} could not be recorded.</p>`}
      ${table(queue ? COLUMNS : [...COLUMNS, SUBSCRIPTION], eventList, { empty })}
      ${nextCursor && html`<a href=${refined({ cursor: nextCursor })}>Later events</a>`}`;
  });
  return html`
    <${Card}>
      <${Form} look="filters" submit="Search" onSubmit=${search}>
        <${Field} label="Message ID or JMSMessageID" name="msgId" type="search" initial=${msgId} />
        <${Moment} label="From" name="fromMillis" millis=${fromMillis} />
      <//>
      ${events}
    <//>`;
}
