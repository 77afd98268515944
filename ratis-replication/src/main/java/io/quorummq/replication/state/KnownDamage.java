/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.state;

import io.quorummq.replication.store.DamageException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records the damaged blocks that reads and scrubs (background checksum scans) have found on this replica. While any is
 * recorded, the node does not act as leader. Only a snapshot transfer from another replica clears them.
 */
public final class KnownDamage {
    private static final Logger LOG = LoggerFactory.getLogger(KnownDamage.class);
    private static final int PLACES_MAX = 1_000;

    private final Set<DamageLocation> places = new LinkedHashSet<>();

    /** A damaged block of a file. */
    public record DamageLocation(String file, long offset) {
        @Override
        public String toString() {
            return file + " at offset " + offset;
        }
    }

    /** Records damage that a reader has found. Each location is recorded only once. */
    public void report(DamageException damage) {
        boolean fresh;
        synchronized (this) {
            fresh = places.size() < PLACES_MAX && places.add(new DamageLocation(damage.file(), damage.offset()));
        }
        if (fresh) {
            LOG.error("{}; this node will not act as leader until it is repaired", damage.getMessage());
        }
    }

    /** Returns up to a thousand damaged locations, in the order in which they were found. */
    public synchronized List<DamageLocation> locations() {
        return List.copyOf(places);
    }

    /** Clears the recorded damage, because the files have been replaced. */
    public synchronized void clear() {
        places.clear();
    }
}
