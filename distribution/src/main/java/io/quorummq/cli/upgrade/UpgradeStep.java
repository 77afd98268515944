/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.upgrade;

/** The upgrade steps that the changelog lists for this version, in its order. */
enum UpgradeStep {
    REDELIVERED_FLAG("Redelivered flag"),
    CONFIGURATION_FAULTS("Configuration faults"),
    ROLES("Roles"),
    SHARED_SUBSCRIPTIONS("Shared subscriptions"),
    KEYS("Keys"),
    ROUTING("Routing"),
    STOMP_PREFIXES("STOMP prefixes"),
    OIDC_ISSUER("OIDC issuer"),
    METRICS("Metrics"),
    SHARDS("Shards"),
    HELM("Helm"),
    RESTORES("Restores"),
    SCRIPTS("Scripts"),
    AMQP_SUBSCRIPTIONS("AMQP subscriptions"),
    DESTINATIONS("Destinations"),
    FORWARDING("Messages that are sent on"),
    MQTT("MQTT"),
    SPREAD_TENANTS_AND_DISKS("Spread tenants and disks"),
    APPLICATIONS("Applications"),
    PLUGIN_LIBRARIES("Plugin libraries"),
    OLDER_RELEASES("Releases before 0.5.0"),
    RETENTION("Retention"),
    SUBSCRIPTION_OWNERS("Subscription owners");

    private final String title;

    UpgradeStep(String title) {
        this.title = title;
    }

    String title() {
        return title;
    }

    @SuppressWarnings("EnumOrdinal") // A test compares the order with that of the changelog.
    int number() {
        return ordinal() + 1;
    }

    /** Returns the line that says why this step concerns an instance. */
    String because(String reason) {
        return "upgrade step " + number() + " (" + title + "): " + reason;
    }
}
