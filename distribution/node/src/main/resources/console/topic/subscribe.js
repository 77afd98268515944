/* SPDX-License-Identifier: Apache-2.0 */

import { call } from "../api.js";
import { html, useState } from "../lib/preact.js";
import { openDialog } from "../parts/dialog.js";
import { changesOf, Field, Switch } from "../parts/form.js";

const FORMATS = ["JSON", "SIMPLIFIED", "CLOUDEVENTS_BINARY", "CLOUDEVENTS_STRUCTURED"];

/** The initial form values of a new subscription, which are the server's defaults. */
const DEFAULTS = {
  endpoint: "",
  notifyStrategy: "EXPONENTIAL_DECAY_RETRY",
  notifyContentFormat: "JSON",
  deadLetterQueueName: "",
  signatureKey: "",
  ordered: "0",
  includeMetadata: "1",
};

const isUrl = (endpoint) => endpoint.includes("://");
const linesOf = (text) => text.match(/\S([^\r\n]*\S)?/g) ?? [];

function HttpInputs({ initial, isSigned }) {
  const hint = isSigned && "Leave empty to keep the current key, or enter none to stop signing.";
  return html`
    <div class="pairs">
      <${Field} label="Format" name="notifyContentFormat" as="select" initial=${initial.notifyContentFormat}>
        ${FORMATS.map((format) => html`<option value=${format}>${format}</option>`)}
      <//>
      <${Field} label="Retries" name="notifyStrategy" as="select" initial=${initial.notifyStrategy}>
        <option value="EXPONENTIAL_DECAY_RETRY">for a day, with backoff</option>
        <option value="BACKOFF_RETRY">3, after 10 to 20 seconds</option>
      <//>
      <${Switch} label="Strict order" name="ordered" initial=${initial.ordered} />
      <${Switch} label="Include metadata" name="includeMetadata" initial=${initial.includeMetadata} />
    </div>
    <${Field} label="Dead-letter queue" name="deadLetterQueueName" placeholder="default from broker.xml"
      initial=${initial.deadLetterQueueName} />
    <${Field} label="Signature key" name="signatureKey" type="password" autocomplete="new-password" hint=${hint} />`;
}

/** The inputs for the endpoint and the filter. Those for HTTP appear when the endpoint is a URL. */
function Inputs({ initial, filter, hasBindingKeys, isSigned }) {
  const [isHttp, setHttp] = useState(isUrl(initial.endpoint));
  const filterHint = hasBindingKeys
    ? "One per line. * matches one word and # any number of words."
    : "One per line. Without tags, the subscription receives every message.";
  return html`
    <${Field} label="Endpoint" name="endpoint" required initial=${initial.endpoint}
      hint="A queue name, or a URL that starts with http:// or https://."
      onInput=${(event) => setHttp(isUrl(event.target.value))} />
    <${Field} label=${hasBindingKeys ? "Binding keys" : "Filter tags"} name="filter" as="textarea" rows="2"
      required=${hasBindingKeys} initial=${filter.join("\n")} hint=${filterHint} />
    ${isHttp && html`<${HttpInputs} initial=${initial} isSigned=${isSigned} />`}`;
}

const filterParameters = (text, hasBindingKeys) => ({ [hasBindingKeys ? "bindingKey" : "filterTag"]: linesOf(text) });

export function askToSubscribe({ topicName, filterType }) {
  const hasBindingKeys = filterType === 2;
  openDialog({
    title: `Subscribe to ${topicName}`,
    submit: "Subscribe",
    body: html`
      <${Field} label="Name" name="subscriptionName" required />
      <${Inputs} initial=${DEFAULTS} filter=${[]} hasBindingKeys=${hasBindingKeys} />`,
    perform: async (values) => {
      const { subscriptionName, endpoint, filter } = values;
      await call("Subscribe", {
        topicName,
        subscriptionName,
        protocol: isUrl(endpoint) ? "http" : "queue",
        ...changesOf(DEFAULTS, values),
        ...filterParameters(filter, hasBindingKeys),
      });
      return `Created subscription ${subscriptionName}.`;
    },
  });
}

export function askToChange(subscription) {
  const { topicName, subscriptionName, bindingKey, filterTag, signed } = subscription;
  const hasBindingKeys = bindingKey.length > 0;
  const fields = [...Object.keys(DEFAULTS), "owner"];
  const initial = Object.fromEntries(fields.map((name) => [name, `${subscription[name] ?? ""}`]));
  const filter = [...bindingKey, ...filterTag];
  openDialog({
    title: `Change ${subscriptionName}`,
    submit: "Save",
    body: html`
      <${Inputs} initial=${initial} filter=${filter} hasBindingKeys=${hasBindingKeys} isSigned=${signed === 1} />
      <${Field} label="Owner" name="owner" initial=${initial.owner} required=${initial.owner !== ""}
        hint="Messages are delivered while this user may consume the topic." />`,
    perform: async (values) => {
      const names = { topicName, subscriptionName };
      const isFilterChanged = values.filter.replaceAll("\r", "") !== filter.join("\n");
      await call("SetSubscriptionAttributes", {
        ...names,
        ...changesOf(initial, values),
        ...(isFilterChanged && filterParameters(values.filter, hasBindingKeys)),
      });
      if (isFilterChanged && linesOf(values.filter).length === 0) {
        await call("ClearSubscriptionFilterTags", names);
      }
      return `Saved subscription ${subscriptionName}.`;
    },
  });
}
