/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.storage;

import io.quorummq.core.artemis.extension.UnreadableItems;
import io.quorummq.core.queue.UnreadableKind;
import io.quorummq.core.reflect.Proxies;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.apache.activemq.artemis.api.core.ActiveMQBuffer;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.config.Configuration;
import org.apache.activemq.artemis.core.config.impl.ConfigurationImpl;
import org.apache.activemq.artemis.core.io.IOCriticalErrorListener;
import org.apache.activemq.artemis.core.journal.Journal;
import org.apache.activemq.artemis.core.journal.JournalLoadInformation;
import org.apache.activemq.artemis.core.journal.RecordInfo;
import org.apache.activemq.artemis.core.persistence.AddressBindingInfo;
import org.apache.activemq.artemis.core.persistence.GroupingInfo;
import org.apache.activemq.artemis.core.persistence.QueueBindingInfo;
import org.apache.activemq.artemis.core.persistence.config.AbstractPersistedAddressSetting;
import org.apache.activemq.artemis.core.persistence.config.PersistedAddressSetting;
import org.apache.activemq.artemis.core.persistence.config.PersistedAddressSettingJSON;
import org.apache.activemq.artemis.core.persistence.config.PersistedConnector;
import org.apache.activemq.artemis.core.persistence.config.PersistedSecuritySetting;
import org.apache.activemq.artemis.core.persistence.impl.journal.JournalRecordIds;
import org.apache.activemq.artemis.core.settings.impl.AddressSettings;
import org.apache.activemq.artemis.core.settings.impl.HierarchicalObjectRepository;
import org.apache.activemq.artemis.utils.collections.SparseArrayLinkedList;

/**
 * A storage manager that withholds the unreadable settings and connectors of management clients from Artemis, which would
 * not start with them. They stay in the journal until they are removed. Settings without roles stand in for a security
 * setting, because a more generous one would otherwise apply.
 */
public class SettingsCheckingStorageManager extends EngineStorageManager {
    private static final String ADDRESS_SETTING = "address-setting";
    private static final String SECURITY_SETTING = "security-setting";
    private static final String CONNECTOR = "connector";

    private final UnreadableItems unreadable;
    private final Map<Setting, Long> withheldRecords = new ConcurrentHashMap<>();

    protected SettingsCheckingStorageManager(Storage.Engine engine, IOCriticalErrorListener errors) {
        super(engine.server(), errors);
        this.unreadable = engine.unreadableItems();
    }

    /** Artemis reads and decodes the records in one method, so they are removed by a proxy for the journal. */
    @Override
    public JournalLoadInformation loadBindingJournal(
            List<QueueBindingInfo> queues, List<GroupingInfo> groups, List<AddressBindingInfo> addresses)
            throws Exception {
        var journal = bindingsJournal;
        bindingsJournal = Proxies.of(Journal.class, (proxy, method, arguments) -> {
            var result = Proxies.forward(method, journal, arguments);
            if (method.getName().equals("load") && arguments[0] instanceof SparseArrayLinkedList<?> records) {
                records.remove(record -> withholds((RecordInfo) record));
            }
            return result;
        });
        try {
            return super.loadBindingJournal(queues, groups, addresses);
        } finally {
            bindingsJournal = journal;
        }
    }

    @SuppressWarnings("deprecation") // An imported journal can have address settings in the old format.
    private boolean withholds(RecordInfo record) {
        return switch (record.getUserRecordType()) {
            case JournalRecordIds.ADDRESS_SETTING_RECORD -> withholds(record, new PersistedAddressSetting());
            case JournalRecordIds.ADDRESS_SETTING_RECORD_JSON -> withholds(record, new PersistedAddressSettingJSON());
            case JournalRecordIds.CONNECTOR_RECORD ->
                withholds(record, new Setting(CONNECTOR, nameOf(record, ActiveMQBuffer::readString)), () -> {
                    var connector = new PersistedConnector();
                    connector.decode(record.wrapData());
                    return parse(connector);
                });
            case JournalRecordIds.SECURITY_SETTING_RECORD -> withholdsSecuritySetting(record);
            default -> false;
        };
    }

    /** Reads the name with which a record begins. The substitute for an unreadable one is a match without a known prefix. */
    private static String nameOf(RecordInfo record, Function<ActiveMQBuffer, Object> reader) {
        try {
            return reader.apply(record.wrapData()).toString();
        } catch (RuntimeException e) {
            return "?" + record.id;
        }
    }

    private boolean withholds(RecordInfo record, AbstractPersistedAddressSetting stored) {
        var match = nameOf(record, ActiveMQBuffer::readSimpleString);
        return withholds(record, new Setting(ADDRESS_SETTING, match), () -> {
            stored.decode(record.wrapData());
            var trial = new HierarchicalObjectRepository<AddressSettings>(
                    config.getWildcardConfiguration(),
                    new HierarchicalObjectRepository.MatchModifier() {},
                    config.getLiteralMatchMarkers());
            trial.addMatch(match, stored.getSetting());
            return trial;
        });
    }

    private boolean withholdsSecuritySetting(RecordInfo record) {
        var match = nameOf(record, ActiveMQBuffer::readSimpleString);
        return withholds(record, new Setting(SECURITY_SETTING, match), () -> {
            var stored = new PersistedSecuritySetting();
            stored.decode(record.wrapData());
            new StoredSecuritySettings(config).requireValid(match);
            return StoredSecuritySettings.rolesOf(stored);
        });
    }

    private boolean withholds(RecordInfo record, Setting setting, Callable<?> parser) {
        var isUnreadable =
                unreadable.parse(setting.name(), setting.type(), parser).isEmpty();
        if (isUnreadable) {
            withheldRecords.put(setting, record.id);
        }
        return isUnreadable;
    }

    private static Configuration parse(PersistedConnector connector) {
        try {
            return new ConfigurationImpl().addConnectorConfiguration(connector.getName(), connector.getUrl());
        } catch (Exception e) {
            // The cause quotes the URL, which may have a password.
            throw new IllegalArgumentException("the URL is invalid", e);
        }
    }

    @Override
    public List<PersistedSecuritySetting> recoverSecuritySettings() throws Exception {
        var withheld = withheldRecords.keySet().stream()
                .filter(setting -> setting.type().equals(SECURITY_SETTING))
                .map(Setting::name)
                .toList();
        return new StoredSecuritySettings(config).denying(withheld, super.recoverSecuritySettings());
    }

    @Override
    public void storeSecuritySetting(PersistedSecuritySetting setting) throws Exception {
        super.storeSecuritySetting(setting);
        deleteWithheld(new Setting(SECURITY_SETTING, setting.getAddressMatch().toString()));
    }

    @Override
    public void deleteSecuritySetting(SimpleString match) throws Exception {
        deleteWithheld(new Setting(SECURITY_SETTING, match.toString()));
        super.deleteSecuritySetting(match);
    }

    @Override
    public void deleteAddressSetting(SimpleString match) throws Exception {
        deleteWithheld(new Setting(ADDRESS_SETTING, match.toString()));
        super.deleteAddressSetting(match);
    }

    @Override
    public void deleteConnector(String name) throws Exception {
        deleteWithheld(new Setting(CONNECTOR, name));
        super.deleteConnector(name);
    }

    private void deleteWithheld(Setting setting) throws Exception {
        var recordId = withheldRecords.remove(setting);
        if (recordId != null) {
            bindingsJournal.appendDeleteRecord(recordId, true);
            unreadable.clear(UnreadableKind.RECORD, setting.name(), setting.type());
        }
    }

    private record Setting(String type, String name) {}
}
