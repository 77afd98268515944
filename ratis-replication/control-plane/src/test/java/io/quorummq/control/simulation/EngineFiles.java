/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.simulation;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorummq.core.tenant.DeletionStage;
import io.quorummq.core.tenant.NameRanges;
import io.quorummq.core.tenant.Tenant;
import io.quorummq.core.tenant.TenantName;
import io.quorummq.replication.leadership.LeaderFiles;
import io.quorummq.replication.store.FileName;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** The tenants and messages of one shard, as its leader has committed them. Each change returns when it is durable. */
final class EngineFiles {
    private static final FileName TENANTS = new FileName("engine/tenants");
    private static final String DROPPED = "dropped";

    private final LeaderFiles files;
    private SortedMap<String, String> stored = new TreeMap<>();
    private List<Tenant> records = List.of();
    private List<Message> messages;

    EngineFiles(LeaderFiles files) throws IOException {
        this.files = files;
        read(TENANTS).lines().map(line -> line.split(" ", 2)).forEach(words -> stored.put(words[0], words[1]));
        stored.putIfAbsent(
                TenantName.DEFAULT.value(), text(new Tenant(TenantName.DEFAULT, Map.of()), DeletionStage.NONE));
        parse();
        messages = Message.parse(read(Message.FILE));
    }

    private String read(FileName name) throws IOException {
        return files.readAll(name).map(bytes -> UTF_8.decode(bytes).toString()).orElse("");
    }

    private void write(FileName name, String text) throws IOException {
        var unused = files.replace(name, UTF_8.encode(text));
        files.sync();
    }

    private static String text(Tenant tenant, DeletionStage stage) {
        return tenant.createdMillis() + " " + tenant.shard() + " " + tenant.isSpread() + " "
                + tenant.ranges().text() + " " + stage.number();
    }

    private void parse() {
        records = stored.entrySet().stream()
                .filter(entry -> !entry.getValue().endsWith(DROPPED))
                .map(entry -> {
                    var words = entry.getValue().split(" ", -1);
                    return new Tenant(
                            new TenantName(entry.getKey()),
                            Map.of(),
                            Long.parseLong(words[0]),
                            Integer.parseInt(words[1]),
                            Boolean.parseBoolean(words[2]),
                            NameRanges.parse(words[3]));
                })
                .toList();
    }

    private void change(Consumer<SortedMap<String, String>> change) throws IOException {
        var next = new TreeMap<>(stored);
        change.accept(next);
        write(
                TENANTS,
                next.entrySet().stream()
                        .map(entry -> entry.getKey() + " " + entry.getValue() + "\n")
                        .collect(Collectors.joining()));
        stored = next;
        parse();
    }

    List<Tenant> records() {
        return records;
    }

    Optional<Tenant> find(TenantName name) {
        return records.stream().filter(tenant -> tenant.name().equals(name)).findAny();
    }

    void store(Tenant tenant) throws IOException {
        store(tenant, stageOf(tenant));
    }

    void store(Tenant tenant, DeletionStage stage) throws IOException {
        change(next -> next.put(tenant.name().value(), text(tenant, stage)));
    }

    DeletionStage stageOf(Tenant tenant) {
        return find(tenant.name())
                .filter(known -> known.createdMillis() == tenant.createdMillis())
                .map(known -> stored.getOrDefault(known.name().value(), "").split(" ", -1)[4])
                .map(number -> new DeletionStage(Long.parseLong(number)))
                .orElse(DeletionStage.NONE);
    }

    void retain(Predicate<TenantName> isKept) throws IOException {
        change(next -> next.keySet().removeIf(name -> !isKept.test(new TenantName(name))));
    }

    /** Replaces a tenant's record with a tombstone. */
    void drop(Tenant tenant) throws IOException {
        change(next -> next.put(tenant.name().value(), tenant.createdMillis() + " " + DROPPED));
    }

    boolean wasDropped(Tenant tenant) {
        var text = stored.getOrDefault(tenant.name().value(), "");
        return text.endsWith(DROPPED) && Long.parseLong(text.split(" ", -1)[0]) >= tenant.createdMillis();
    }

    List<Message> messages() {
        return messages;
    }

    void setMessages(List<Message> next) throws IOException {
        write(Message.FILE, Message.text(next));
        messages = next;
    }
}
