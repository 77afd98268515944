/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.mqtt;

/** Unusual settings on {@code #}. {@link Specification} allows for their documented effects on users' messages. */
enum AddressSetting {
    DEFAULT(""),
    RING("<default-ring-size>" + AddressSetting.RING_SIZE + "</default-ring-size>"),
    RETROACTIVE("<retroactive-message-count>3</retroactive-message-count>"),
    AUTO_DELETE("""
            <auto-delete-queues>true</auto-delete-queues>
            <auto-delete-created-queues>true</auto-delete-created-queues>
            <auto-delete-queues-skip-usage-check>true</auto-delete-queues-skip-usage-check>
            <auto-delete-addresses>true</auto-delete-addresses>
            <auto-delete-addresses-skip-usage-check>true</auto-delete-addresses-skip-usage-check>"""),
    EXPIRY_DELAY("<expiry-delay>2000</expiry-delay>"),
    PURGE("<default-purge-on-no-consumers>true</default-purge-on-no-consumers>"),
    LAST_VALUE("""
            <default-last-value-queue>true</default-last-value-queue>
            <default-last-value-key>key</default-last-value-key>"""),
    ONE_CONSUMER("<default-max-consumers>1</default-max-consumers>"),
    PAGING("<max-size-messages>3</max-size-messages>");

    static final int RING_SIZE = 10;

    final String xml;

    AddressSetting(String xml) {
        this.xml = xml;
    }
}
