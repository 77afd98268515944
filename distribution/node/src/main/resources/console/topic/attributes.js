/* SPDX-License-Identifier: Apache-2.0 */

import { may } from "../api.js";
import { nameText, time } from "../format.js";
import { html } from "../lib/preact.js";
import { answered, Card, Facts } from "../parts/blocks.js";
import { Form, Revision, requireEdits, Switch } from "../parts/form.js";
import { act } from "../parts/outcomes.js";
import { BYTES, quantityFields, quantityText } from "../parts/quantities.js";
import { useQuery } from "../query.js";
import { route } from "../route.js";

const SIZE = { label: "Maximum message size", units: BYTES, min: 1024, max: 1_048_576, unset: "1 MiB" };

/** @param {{ topic: TopicRow }} props */
export function TopicAttributesTab({ topic }) {
  const { topicName } = topic;
  /** @type {(values: Texts, edits: Texts) => unknown} */
  const save = ({ ifRevision }, edits) => {
    requireEdits(edits);
    const changes = { topicName, ifRevision, ...edits, ...(edits.maxMsgSize === "" && { maxMsgSize: SIZE.max }) };
    const place = JSON.stringify(route());
    return act(
      `Change ${nameText(topicName)}`,
      ({ call }) => call("SetTopicAttributes", changes).then(() => "Saved the attributes."),
      { isOpen: () => JSON.stringify(route()) === place },
    );
  };
  return answered(useQuery("GetTopicAttributes", { topicName }, { live: false }), (attributes) => {
    const maxMsgSize = `${attributes.maxMsgSize}`;
    const form = html`
      <${Form} submit="Save" onSubmit=${save}>
        <${Revision} of=${attributes} />
        <div class="columns">
          ${quantityFields({ maxMsgSize: SIZE }, { maxMsgSize })}
          <${Switch} label="Trace" name="trace" initial=${`${attributes.trace}`} />
        </div>
      <//>`;
    const values = { [SIZE.label]: quantityText(SIZE, maxMsgSize), Trace: ["off", "on"][attributes.trace] };
    const definition = {
      ID: attributes.topicId,
      "Subscriptions filter by": attributes.filterType === 2 ? "routing keys" : "tags",
      Created: time(attributes.createTime * 1000),
    };
    return html`
      <${Card} title="Attributes">${may(topic, "change") ? form : html`<${Facts} of=${values} />`}<//>
      <${Card} title="Definition"><${Facts} of=${definition} /><//>`;
  });
}
