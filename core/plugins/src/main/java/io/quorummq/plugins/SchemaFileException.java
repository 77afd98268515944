/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.plugins;

import com.networknt.schema.SchemaException;

/** A mistake in a schema whose file and line are known. */
final class SchemaFileException extends SchemaException {
    private static final long serialVersionUID = 1L;

    SchemaFileException(String place, String reason) {
        super(place + ": " + reason);
    }
}
