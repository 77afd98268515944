/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.admin.console;

import io.quorummq.core.credential.Credential;
import java.util.Map;

/** A call of a logged-in user, with the parameters of its form. */
record ConsoleCall(String name, Credential by, Map<String, String> form, ConsoleExchange exchange) {
    /** Returns a parameter, which is empty if the form lacks it. */
    String field(String parameter) {
        return form.getOrDefault(parameter, "");
    }
}
