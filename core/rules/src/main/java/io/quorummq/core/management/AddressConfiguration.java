/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.management;

import java.util.List;

/** The address settings and diverts that are in effect for one address. Addresses in it are spelled as in broker.xml. */
public record AddressConfiguration(List<Setting> settings, List<Divert> diverts) {
    /**
     * The value that results from all matching {@code <address-setting>} elements.
     *
     * @param name the name of the setting's element in broker.xml
     * @param value empty if the setting has no value
     * @param isDefault whether Artemis uses the same value if nothing is configured
     */
    public record Setting(String name, String value, boolean isDefault) {}

    /** A divert from the address. Its filter is empty if it applies to all messages. */
    public record Divert(String name, String forwardingAddress, String filter, boolean isExclusive) {}
}
