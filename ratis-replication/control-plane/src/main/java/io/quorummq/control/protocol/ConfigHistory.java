/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.protocol;

import java.util.List;

/** The configuration revisions that the cluster keeps, without their XML. The one in effect comes first. */
public record ConfigHistory(List<ConfigRevision.Header> revisions) {
    public ConfigHistory {
        revisions = List.copyOf(revisions);
    }
}
