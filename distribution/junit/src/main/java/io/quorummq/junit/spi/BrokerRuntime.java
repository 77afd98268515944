/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.junit.spi;

import jakarta.jms.ConnectionFactory;
import java.io.IOException;
import java.util.List;
import java.util.function.UnaryOperator;

/** The entry point into the broker's class loader. A start that fails leaves no process or file behind. */
public interface BrokerRuntime {
    /** Starts a node in this process, after applying the edits to its {@code broker.xml}. */
    BrokerControl startBroker(List<UnaryOperator<String>> edits) throws IOException;

    /** Starts three node processes, after applying the edits to each {@code broker.xml}, and waits until they serve. */
    ClusterControl startCluster(List<UnaryOperator<String>> edits) throws IOException, InterruptedException;

    /** Returns a connection factory of the JMS adapter. */
    ConnectionFactory connectionFactory(ClientSettings settings);
}
