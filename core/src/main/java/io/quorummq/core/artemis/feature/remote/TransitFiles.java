/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.remote;

import io.quorummq.core.artemis.feature.outbox.EncodedMessage;
import io.quorummq.core.file.FileTrees;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.core.io.SequentialFile;
import org.apache.activemq.artemis.core.io.nio.NIOSequentialFileFactory;
import org.apache.activemq.artemis.core.persistence.impl.journal.LargeServerMessageImpl;
import org.apache.activemq.artemis.core.persistence.impl.nullpm.NullStorageManager;
import org.apache.activemq.artemis.core.server.LargeServerMessage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the bodies of the large messages that other shards have delivered, in local files that are neither synced nor
 * replicated. Their owner delivers them again after a failure. The deliveries of one message share its disk space. It
 * replaces the parts of Artemis' null storage that create large messages.
 */
final class TransitFiles extends NullStorageManager {
    private static final Logger LOG = LoggerFactory.getLogger(TransitFiles.class);

    private final Supplier<Path> parent;
    private final LongSupplier ids;
    private final Map<Long, Body> bodies = new HashMap<>();
    private final Map<Body, Set<Long>> users = new HashMap<>();
    private @Nullable NIOSequentialFileFactory files;
    private boolean isClosed;

    /** An owner may use a message ID again after a failover, which also ends the link. */
    private record Body(long link, long message) {}

    TransitFiles(Supplier<Path> parent, LongSupplier ids) {
        super((error, text, file) -> LOG.debug("Failed to release the file of a message of another shard", error));
        this.parent = parent;
        this.ids = ids;
    }

    /** Creates the message of a delivery. The caller must release or {@linkplain EncodedMessage#discard discard} it. */
    Message decode(Link link, Frame.Deliver delivery) throws Exception {
        var body = new Body(link.id(), delivery.origin().messageId());
        return delivery.message().decodeKeepingId(this, (id, content) -> store(body, id, content));
    }

    private void store(Body body, long id, InputStream content) throws IOException {
        try {
            if (!share(body, id)) {
                Files.copy(content, fileOf(id));
            }
        } catch (IOException e) {
            Files.deleteIfExists(fileOf(id));
            throw e;
        }
        synchronized (this) {
            bodies.put(id, body);
            users.computeIfAbsent(body, first -> new LinkedHashSet<>()).add(id);
        }
    }

    private synchronized boolean share(Body body, long id) {
        var others = users.get(body);
        try {
            if (others != null) {
                Files.createLink(fileOf(id), fileOf(others.iterator().next()));
            }
            return others != null;
        } catch (IOException | UnsupportedOperationException e) {
            LOG.debug("Copying a body, because no link to it could be created", e);
            return false;
        }
    }

    private Path fileOf(long id) {
        return files().getDirectory().toPath().resolve(Long.toString(id));
    }

    /** Each engine has a directory of its own, because its predecessor may still be stopping. */
    private synchronized NIOSequentialFileFactory files() {
        if (files == null) {
            if (isClosed) {
                throw new IllegalStateException("the shard's broker has stopped");
            }
            try {
                var directory = Files.createTempDirectory(Files.createDirectories(parent.get()), "");
                files = new NIOSequentialFileFactory(directory.toFile(), 1);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        return files;
    }

    @Override
    public long generateID() {
        return ids.getAsLong();
    }

    @Override
    public LargeServerMessage createCoreLargeMessage(long id, Message head) {
        var large = new LargeServerMessageImpl(this);
        large.moveHeadersAndProperties(head);
        return onLargeMessageCreate(id, large);
    }

    @Override
    public LargeServerMessage onLargeMessageCreate(long id, LargeServerMessage large) {
        large.setMessageID(id);
        return large;
    }

    @Override
    public SequentialFile createFileForLargeMessage(long id, LargeMessageExtension extension) {
        return files().createSequentialFile(Long.toString(id));
    }

    /** Fails, because a delivery only reads its body. The superclass would discard the bytes. */
    @Override
    public void addBytesToLargeMessage(SequentialFile file, long id, byte[] bytes) {
        throw new UnsupportedOperationException("the body of a message of another shard cannot be changed");
    }

    @Override
    public void deleteLargeMessageBody(LargeServerMessage large) {
        var id = large.getMessageID();
        synchronized (this) {
            users.computeIfPresent(
                    bodies.remove(id), (body, others) -> others.remove(id) && others.isEmpty() ? null : others);
        }
        try {
            Files.deleteIfExists(fileOf(id));
        } catch (IOException e) {
            LOG.warn("Failed to delete {}, which stays until the shard's leader changes: {}", fileOf(id), e.toString());
        }
    }

    synchronized void deleteAll() {
        isClosed = true;
        try {
            if (files != null) {
                FileTrees.delete(files.getDirectory().toPath());
            }
        } catch (IOException | UncheckedIOException e) {
            LOG.debug("Failed to delete the files in transit, which the next start of the node deletes", e);
        }
    }
}
