/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.queues;

import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Adds the queues and address settings of the test matrix to {@code broker.xml}. */
record MatrixConfiguration(List<MatrixCase> cells) {
    private static final String QUEUE = "<address name=\"%s\"><anycast><queue name=\"%<s\"/></anycast></address>";
    private static final String SIBLINGS =
            "<address name='%s'><%s><queue name='%s'/><queue name='%s'/></%2$s></address>";

    /** The address setting that forces paging. An address always keeps its first message in memory. */
    private static final String PAGES =
            "<address-setting match=\"%s\"><max-size-messages>1</max-size-messages></address-setting>";
    /** The matrix needs more queues than the default allows. */
    private static final String QUEUE_LIMIT = "<property key=\"max-queues\" value=\"5000\"/>";

    String addTo(String brokerXml) {
        return brokerXml
                .replace("CmqBridge\">", "CmqBridge\">" + QUEUE_LIMIT)
                .replace(
                        "</addresses>",
                        each(QUEUE, cell -> cell.origin() == QueueOrigin.BROKER_XML)
                                + each(SIBLINGS, cell -> cell.origin().isQualified()) + "</addresses>")
                .replace(
                        "</address-settings>",
                        each(PAGES, cell -> cell.state() == MessageState.PAGED) + "</address-settings>");
    }

    private String each(String element, Predicate<MatrixCase> isMeant) {
        return cells.stream()
                .filter(isMeant)
                .map(cell -> element.formatted(
                        cell.address(),
                        cell.origin().name().toLowerCase(Locale.ROOT),
                        cell.queue(),
                        cell.sibling().orElse("")))
                .collect(Collectors.joining());
    }
}
