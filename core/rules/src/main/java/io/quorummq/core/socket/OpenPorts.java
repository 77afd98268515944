/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.socket;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * The file in which a node names its process and the ports that it holds, for systems that do not name the owners of
 * sockets. A file that a crash has left behind names a process that no longer exists.
 */
public final class OpenPorts {
    private OpenPorts() {}

    /** Must be called after the ports are opened. The file must be deleted before they are closed. */
    public static void announce(Path file, List<URI> endpoints) throws IOException {
        var lines = new ArrayList<String>();
        lines.add(identityOf(ProcessHandle.current()).orElse(""));
        endpoints.forEach(endpoint -> lines.add(endpoint.toString()));
        Files.write(file, lines);
    }

    /** Fails unless one of the files names the address and a running process. */
    static SocketOwners.Listener requireListener(Collection<Path> files, InetSocketAddress address) throws IOException {
        for (var file : files) {
            var lines = read(file);
            if (isRunning(lines) && lines.stream().skip(1).anyMatch(endpoint -> covers(endpoint, address))) {
                var modified = Files.getLastModifiedTime(file);
                return () -> {
                    if (!read(file).equals(lines)
                            || !isRunning(lines)
                            || !Files.getLastModifiedTime(file).equals(modified)) {
                        throw new ConnectException("the node stopped while connecting");
                    }
                };
            }
        }
        throw new ConnectException(address.getHostString() + ":" + address.getPort()
                + " is not an HTTP port of a running node in the instance directory, and this system does not name the"
                + " user who listens there. Start the node, or set QUORUMMQ_SECRET_ID and QUORUMMQ_SECRET_KEY");
    }

    private static List<String> read(Path file) throws IOException {
        try {
            return Files.readAllLines(file);
        } catch (NoSuchFileException e) {
            return List.of();
        }
    }

    private static boolean isRunning(List<String> lines) {
        return lines.size() > 1
                && lines.get(0).matches("\\d{1,18} .+")
                && ProcessHandle.of(Long.parseLong(lines.get(0).split(" ", 2)[0]))
                        .flatMap(OpenPorts::identityOf)
                        .equals(Optional.of(lines.get(0)));
    }

    /** Includes the start time, because process IDs are reused. */
    private static Optional<String> identityOf(ProcessHandle process) {
        return process.info().startInstant().map(start -> process.pid() + " " + start);
    }

    private static boolean covers(String endpoint, InetSocketAddress address) {
        var uri = URI.create(endpoint);
        var bound = uri.getPort() == address.getPort() ? new InetSocketAddress(uri.getHost(), uri.getPort()) : null;
        return bound != null
                && !bound.isUnresolved()
                && (bound.getAddress().isAnyLocalAddress() || bound.equals(address));
    }
}
