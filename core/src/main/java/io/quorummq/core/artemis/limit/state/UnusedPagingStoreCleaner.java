/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.limit.state;

import java.util.Arrays;
import java.util.Objects;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.server.ActiveMQServer;

/**
 * Removes empty paging stores that belong to no address. Artemis creates a store for every name for which a producer requests
 * credit or to which an anonymous AMQP producer sends, even if the address does not exist and the send is rejected.
 */
final class UnusedPagingStoreCleaner {
    private static final int STORE_BYTES = 4096;

    private final ActiveMQServer server;
    private final long bytesMax;

    /**
     * Creates the cleaner.
     *
     * @param bytesMax the total size up to which unused stores are kept, since their addresses may be about to be
     *     created
     */
    UnusedPagingStoreCleaner(ActiveMQServer server, long bytesMax) {
        this.server = server;
        this.bytesMax = bytesMax;
    }

    void cleanUp() throws Exception {
        var postOffice = server.getPostOffice();
        var paging = server.getPagingManager();
        if (postOffice == null || paging == null) {
            return; // The engine has stopped.
        }
        var names = Arrays.stream(paging.getStoreNames())
                .filter(Objects::nonNull) // Stores that are removed concurrently leave null entries.
                .filter(name -> server.getAddressInfo(name) == null)
                .toList();
        if (names.stream().mapToLong(name -> STORE_BYTES + 2L * name.sizeof()).sum() <= bytesMax) {
            return;
        }
        for (var name : names) {
            synchronized (postOffice) { // Addresses and queues are created under this monitor.
                if (isUnused(name)) {
                    paging.deletePageStore(name);
                }
            }
        }
    }

    private boolean isUnused(SimpleString name) throws Exception {
        if (server.getAddressInfo(name) != null || server.getPostOffice().isAddressBound(name)) {
            return false;
        }
        var store = server.getPagingManager().getPageStore(name);
        return store != null && store.getNumberOfPages() == 0;
    }
}
