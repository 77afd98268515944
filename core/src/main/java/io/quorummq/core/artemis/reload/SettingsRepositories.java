/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.reload;

import io.quorummq.core.artemis.extension.ArtemisFields;
import io.quorummq.core.artemis.storage.StoredSecuritySettings;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.stream.Stream;
import org.apache.activemq.artemis.core.config.Configuration;
import org.apache.activemq.artemis.core.security.Role;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.settings.HierarchicalRepository;
import org.apache.activemq.artemis.core.settings.impl.AddressSettings;
import org.apache.activemq.artemis.core.settings.impl.HierarchicalObjectRepository;

/**
 * Replaces the engine's address settings and security settings. Settings that management clients have stored override
 * the configured ones, as they do at startup.
 */
record SettingsRepositories(ActiveMQServer server) {
    /** Returns the address settings as they would be with the configuration, without changing the engine's. */
    HierarchicalRepository<AddressSettings> addressSettingsWith(Configuration next) throws Exception {
        var settings = new HierarchicalObjectRepository<AddressSettings>(
                next.getWildcardConfiguration(),
                new HierarchicalObjectRepository.MatchModifier() {},
                next.getLiteralMatchMarkers());
        settings.setDefault(new AddressSettings());
        next.getAddressSettings().forEach(settings::addMatch);
        storedAddressSettings().forEach(settings::addMatch);
        return settings;
    }

    /** Warns about the configured settings that stored ones override. */
    List<String> overriddenIn(Configuration next) throws Exception {
        return Stream.concat(
                        overridden(
                                "address-setting",
                                "removeAddressSettings",
                                storedAddressSettings().keySet(),
                                next.getAddressSettings()),
                        overridden(
                                "security-setting",
                                "removeSecuritySettings",
                                storedRoles().keySet(),
                                next.getSecurityRoles()))
                .toList();
    }

    private static Stream<String> overridden(
            String element, String operation, Set<String> stored, Map<String, ?> configured) {
        return stored.stream()
                .filter(configured::containsKey)
                .sorted()
                .map(match -> element + " " + match + " has no effect, because a management client has stored a"
                        + " setting with the same match; delete that with the management operation " + operation);
    }

    /**
     * Replaces the address settings.
     *
     * @param additions adds the settings that the engine's parts keep beside the configured ones
     */
    void replaceAddressSettings(Configuration next, Runnable additions) throws Exception {
        var stored = storedAddressSettings();
        var repository = server.getAddressSettingsRepository();
        server.getConfiguration().setAddressSettings(next.getAddressSettings());
        replace(repository, next.getAddressSettings(), () -> {
            stored.forEach(repository::addMatch);
            additions.run();
        });
    }

    void replaceSecuritySettings(Configuration next) throws Exception {
        var repository = server.getSecurityRepository();
        server.getConfiguration().setSecurityRoles(next.getSecurityRoles());
        var stored = storedRoles(); // The substitutes for an unreadable setting depend on the configured ones.
        replace(repository, next.getSecurityRoles(), () -> stored.forEach(repository::addMatch));
    }

    /** Holds the repository's lock throughout, so that no message is routed or authorized without the additions. */
    private static <T> void replace(
            HierarchicalRepository<T> repository, Map<String, T> configured, Runnable additions) {
        var lock = ((ReentrantReadWriteLock)
                        ArtemisFields.REPOSITORY_LOCK.get((HierarchicalObjectRepository<T>) repository))
                .writeLock();
        // The listeners take the locks of queues and paging stores, so they are called afterward.
        repository.disableListeners();
        lock.lock();
        try {
            repository.swap(configured.entrySet());
            additions.run();
        } finally {
            lock.unlock();
            repository.enableListeners();
        }
    }

    private Map<String, AddressSettings> storedAddressSettings() throws Exception {
        var settings = new HashMap<String, AddressSettings>();
        for (var stored : server.getStorageManager().recoverAddressSettings()) {
            settings.put(stored.getAddressMatch().toString(), stored.getSetting());
        }
        return settings;
    }

    private Map<String, Set<Role>> storedRoles() throws Exception {
        var settings = new HashMap<String, Set<Role>>();
        for (var stored : server.getStorageManager().recoverSecuritySettings()) {
            settings.put(stored.getAddressMatch().toString(), StoredSecuritySettings.rolesOf(stored));
        }
        return settings;
    }
}
