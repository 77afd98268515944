/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.gateway.login;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** An HTTP request up to and including its empty line, at one character per byte. */
record HttpHead(String text) {
    /** Returns the comma-separated values of all headers with the given name. */
    List<String> values(String header) {
        return text.lines()
                .filter(line -> isHeader(line, header))
                .flatMap(line -> Stream.of(line.substring(header.length() + 1).split(",", -1)))
                .map(String::strip)
                .toList();
    }

    HttpHead without(String header) {
        return new HttpHead(
                text.lines().filter(line -> !isHeader(line, header)).collect(Collectors.joining("\r\n", "", "\r\n")));
    }

    private static boolean isHeader(String line, String header) {
        return line.regionMatches(true, 0, header + ":", 0, header.length() + 1);
    }
}
