/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.config;

import io.quorummq.core.ConfigurationException;
import io.quorummq.core.artemis.configuration.BrokerProperties;
import io.quorummq.core.artemis.configuration.ConfigFinding;
import io.quorummq.core.artemis.configuration.ReferencedFiles;
import io.quorummq.core.file.DurableFile;
import io.quorummq.core.file.FileFailure;
import io.quorummq.core.file.OwnerOnlyFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/**
 * An Apache Artemis instance directory whose configuration is migrated to new QuorumMQ instances. The directory is
 * never modified.
 */
public record ArtemisInstance(Path directory) {
    /** Rejects a directory that is not an Artemis instance. */
    public ArtemisInstance {
        if (!Files.isReadable(directory.resolve("etc").resolve("broker.xml"))) {
            throw new ConfigurationException("--from " + directory
                    + ": etc/broker.xml is missing or unreadable; expected: the instance directory of an Artemis"
                    + " broker");
        }
    }

    /**
     * Copies the files in {@code etc/}, the files that they refer to, and the JAR files in {@code lib/} to a new
     * instance directory, replacing its own files.
     */
    public void copyTo(InstanceDirectory home) {
        var old = InstanceDirectory.at(directory);
        copySupportingFiles(old, home);
        copy(old.brokerXml(), home.brokerXml());
        // Otherwise, deleting login.config from the new instance would activate these users.
        if (new LoginModules(old).isInactive(UserFiles.defaultsIn(old).users())) {
            new DurableFile(UserFiles.defaultsIn(home).users()).delete();
        }
        if (!Files.exists(old.cluster())) {
            new DurableFile(home.etc().resolve(BrokerProperties.OPT_IN))
                    .write("# While this file exists, broker.properties is applied on top of broker.xml.\n");
            if (new LoginModules(old).active().stream().anyMatch(files -> Files.exists(files.users()))) {
                new DurableFile(home.etc().resolve(UserImport.MARKER))
                        .write(
                                "# The first leader imports the users of Artemis, even if external logins are enabled.\n");
            }
        }
    }

    /** Returns a warning for each file outside the new instance directory that its configuration still refers to. */
    public static List<ConfigFinding> filesOutside(InstanceDirectory home) {
        return referencedFiles(home).stream()
                .filter(file -> !file.startsWith(home.directory()) && Files.exists(file))
                .map(file -> ConfigFinding.warning(
                        file + " is outside the new instance directory and was not copied: it must exist at this path"
                                + " on the machine of every node"))
                .toList();
    }

    /** Returns the included files, key stores and files of login modules that the configuration refers to. */
    static Set<Path> referencedFiles(InstanceDirectory instance) {
        var files = new TreeSet<>(ReferencedFiles.of(instance.brokerXml(), instance.directory()));
        files.addAll(new LoginModules(instance).referencedFiles());
        return files;
    }

    /** Copies the operator's files other than {@code broker.xml} from an instance of Artemis or QuorumMQ. */
    static void copySupportingFiles(InstanceDirectory instance, InstanceDirectory home) {
        copy(instance.etc(), home.etc());
        if (Files.isDirectory(instance.lib())) {
            copy(instance.lib(), home.lib());
        }
        for (var file : referencedFiles(instance)) {
            if (file.startsWith(instance.directory()) && Files.isRegularFile(file)) {
                var place = home.directory().resolve(instance.directory().relativize(file));
                if (!place.startsWith(home.etc()) && !place.startsWith(home.data()) && !Files.exists(place)) {
                    copy(file, place);
                }
            }
        }
    }

    private static void copy(Path from, Path to) {
        // Follow links, because Linux packages install etc/ elsewhere and link to it.
        try (var all = Files.walk(from, FileVisitOption.FOLLOW_LINKS)) {
            for (var file : (Iterable<Path>) all::iterator) {
                var name = from.relativize(file);
                var first = name.getName(0).toString();
                if (first.equals("broker.xml") || UnusedFiles.NOT_COPIED.containsKey(first)) {
                    continue;
                }
                var place = to.resolve(name.toString());
                if (Files.isDirectory(file)) {
                    OwnerOnlyFiles.createDirectory(place);
                } else {
                    OwnerOnlyFiles.createDirectory(Objects.requireNonNull(place.getParent()));
                    Files.deleteIfExists(place);
                    OwnerOnlyFiles.createFile(place);
                    Files.write(place, Files.readAllBytes(file));
                }
            }
        } catch (UncheckedIOException e) {
            throw copyFailure(from, Objects.requireNonNull(e.getCause()));
        } catch (IOException e) {
            throw copyFailure(from, e);
        }
    }

    private static ConfigurationException copyFailure(Path from, IOException e) {
        return new ConfigurationException("cannot copy " + from + ": " + FileFailure.text(e), e);
    }
}
