/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.management;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.quorummq.core.management.QuarantineManagement;
import io.quorummq.rest.action.RequestParams;
import java.util.Base64;
import java.util.concurrent.CompletionStage;

/** The management API action that returns one chunk of the stored bytes of an unreadable message. */
public final class ExportQuarantined implements QuarantineAction {
    private static final int CHUNK_BYTES_MAX = 256 << 10;

    @Override
    public CompletionStage<ResponseBuilder> performOn(QuarantineManagement quarantine, RequestParams params) {
        var offset = params.within("offset", 0, Long.MAX_VALUE).orElse(0);
        return quarantine
                .read(params.requiredLong("msgId"), offset, CHUNK_BYTES_MAX)
                .thenApply(chunk -> {
                    var data = US_ASCII.decode(Base64.getEncoder().encode(chunk.bytes()));
                    return QuarantineAction.members(chunk.message()).put("data", data.toString());
                });
    }

    @Override
    public boolean isReadOnly() {
        return true;
    }
}
