/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.config;

import io.quorummq.control.configuration.ConfigurationFiles;
import java.nio.file.Files;
import java.nio.file.Path;

/** The layout of a node's instance directory. This class only resolves paths and never creates files. */
public record InstanceDirectory(Path directory) {
    /** Returns the instance directory at the given path, converted to an absolute path. */
    public static InstanceDirectory at(Path directory) {
        return new InstanceDirectory(directory.toAbsolutePath().normalize());
    }

    /** Returns the path of the node's main configuration file, which is in the Artemis format. */
    public Path brokerXml() {
        return etc().resolve("broker.xml");
    }

    /** Returns the files that {@code config apply} compares and updates. */
    public ConfigurationFiles configurationFiles() {
        return new ConfigurationFiles(directory, brokerXml(), data().resolve("revision"));
    }

    /** Returns the path of the logging configuration. */
    public Path logConfiguration() {
        return etc().resolve("log4j2.properties");
    }

    /** Returns the path of the credential file. */
    public Path credentials() {
        return etc().resolve("credential");
    }

    /**
     * Returns the file that names the credential of the commands. Without it, they prefer one that can sign requests, so
     * it is created only with a first credential that cannot.
     */
    public Path commandUser() {
        return etc().resolve("command-user");
    }

    /** Returns the file with the {@link io.quorummq.core.credential.CommandKey}, which the node creates. */
    public Path commandKey() {
        return data().resolve("command-key");
    }

    /** Returns the path of the file that identifies the node's cluster and lists the endpoints of its nodes. */
    public Path cluster() {
        return etc().resolve("cluster.properties");
    }

    /** Returns the directory with the certificates and keys of the peer port. TLS is enabled if it contains any. */
    public Path tls() {
        return etc().resolve("tls");
    }

    /** Returns the directory with the configuration files that an operator may edit. */
    public Path etc() {
        return directory.resolve("etc");
    }

    /** Returns the directory with the messages and all other durable state. */
    public Path data() {
        return directory.resolve("data");
    }

    /** Returns the directory with a standby node's copy of the shards. */
    public Path standbyReplica() {
        return data().resolve("standby/replica");
    }

    /** Returns whether the instance has run as a node of a standby site, and has not been promoted since. */
    public boolean isStandby() {
        return Files.isDirectory(standbyReplica());
    }

    /** Returns a sentence for the error of a command that a standby node does not serve. */
    public String standbyAdvice() {
        return directory
                + " is a node of a standby site: use 'quorummq standby status' or 'quorummq standby promote', or name a node of the primary with --home";
    }

    /** Returns the directory with the log files. */
    public Path log() {
        return directory.resolve("log");
    }

    /** Returns the directory with the JAR files of the operator's plugins. */
    public Path lib() {
        return directory.resolve("lib");
    }

    /** Returns the path of this instance's launcher script. Only instances set up by {@code create} have one. */
    public Path launcher() {
        return bin().resolve("quorummq");
    }

    Path bin() {
        return directory.resolve("bin");
    }

    /**
     * Returns the file to which the running node writes its CMQ API endpoint once it is ready, for use by CLI commands.
     */
    public Path cmqEndpoint() {
        return data().resolve("cmq-endpoint");
    }

    /** Returns the file with the running node's process and HTTP ports, on systems that do not name the owners of sockets. */
    public Path openPorts() {
        return data().resolve("open-ports");
    }

    /** Returns the node's copy of the cluster's layout. */
    public Path layout() {
        return data().resolve("layout");
    }

    /**
     * Returns the file to which the running node writes its peer endpoint as {@code host:port} once it is listening,
     * for use by CLI commands.
     */
    public Path peerEndpoint() {
        return data().resolve("peer-endpoint");
    }

    /** Returns the file that is locked by the process running this instance. */
    Path lock() {
        return data().resolve("node.lock");
    }
}
