/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.reload;

import java.util.List;

/**
 * The effects that a configuration would have on the current state of one engine, one line each.
 *
 * @param faults the reasons why the configuration cannot be applied
 * @param risks the effects that need confirmation, because they delete messages or turn permissions off
 * @param warnings other effects that the operator may not expect
 */
public record ReloadPreview(List<String> faults, List<String> risks, List<String> warnings) {
    public ReloadPreview {
        faults = List.copyOf(faults);
        risks = List.copyOf(risks);
        warnings = List.copyOf(warnings);
    }
}
