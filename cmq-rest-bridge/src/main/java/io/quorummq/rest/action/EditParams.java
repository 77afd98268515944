/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action;

import io.quorummq.core.CmqError;
import io.quorummq.core.management.MessageChange.Edit;
import io.quorummq.core.tenant.TenantName;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/** Reads the parameters that change the body and the properties of existing messages. */
public final class EditParams {
    private static final int REMOVED_MAX = 1000;

    private EditParams() {}

    /** Returns an empty result if the parameters change nothing. */
    public static Optional<Edit> read(RequestParams params) {
        var body = params.all().containsKey("msgBody") ? params.messageBody() : null;
        var properties = PropertyParams.read(params, "properties", "propertyTypes");
        var removed = params.texts("removeProperty");
        if (removed.size() > REMOVED_MAX) {
            throw CmqError.BATCH_SIZE.because("removeProperty", removed.size(), "1 to " + REMOVED_MAX);
        }
        if (body == null && properties.isEmpty() && removed.isEmpty()) {
            return Optional.empty();
        }
        // It applies the limits of a send.
        var content = new MetadataParams(params, "", TenantName.DEFAULT).read(Objects.requireNonNullElse(body, ""));
        return Optional.of(new Edit(body, content.isBase64(), properties, Set.copyOf(removed)));
    }
}
