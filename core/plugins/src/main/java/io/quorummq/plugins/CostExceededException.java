/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.plugins;

import com.networknt.schema.SchemaException;

/** Ends a validation without a result. An ordinary error would count as a success below {@code not}. */
final class CostExceededException extends SchemaException {
    private static final long serialVersionUID = 1L;

    CostExceededException(String reason) {
        super(reason);
    }
}
