/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.config.Port;
import io.quorummq.localcluster.NodeProcess;
import io.quorummq.localcluster.ProcessSignal;
import io.quorummq.testing.MissingPrerequisite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.stream.Stream;
import javax.naming.CommunicationException;
import javax.naming.Context;
import javax.naming.NamingException;
import javax.naming.directory.BasicAttributes;
import javax.naming.directory.DirContext;
import javax.naming.directory.InitialDirContext;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;

/** An OpenLDAP server with users and groups. It runs as a child process and listens on loopback. */
@SuppressWarnings("BanJNDI") // The only server that it contacts is its own child process.
final class Slapd implements AutoCloseable {
    /** Where .ci/install-tools unpacks the package. */
    private static final Path UNPACKED = Path.of("/opt/slapd");

    /** The root of the unpacked package, or else of an installed one. */
    private static final Optional<Path> ROOT = Stream.of(UNPACKED, Path.of("/"))
            .filter(root -> Files.isExecutable(root.resolve("usr/sbin/slapd")))
            .findFirst();

    private static final String SUFFIX = "o=example";
    private static final String USERS = "ou=users," + SUFFIX;
    private static final String GROUPS = "ou=groups," + SUFFIX;
    private static final String MANAGER = "cn=manager," + SUFFIX;
    private static final String MANAGER_PASSWORD = "managerPassword";

    private final String url;
    private final Path log;
    private final NodeProcess process;

    /** Starts the server with its files in the given directory. */
    Slapd(Path directory) throws IOException {
        if (ROOT.isEmpty()) {
            MissingPrerequisite.skipTest("the program slapd is not installed");
        }
        var root = ROOT.orElseThrow();
        url = "ldap://127.0.0.1:" + (Port.CORE.defaultNumber() + ReservedPorts.offset(1));
        var data = Files.createDirectories(directory.resolve("data"));
        var configuration = Files.writeString(directory.resolve("slapd.conf"), """
                include "%s"
                modulepath "%s"
                moduleload back_mdb
                database mdb
                directory "%s"
                dbnosync
                suffix "%s"
                rootdn "%s"
                rootpw %s
                """.formatted(
                        root.resolve("etc/ldap/schema/core.schema"),
                        root.resolve("usr/lib/ldap"),
                        data,
                        SUFFIX,
                        MANAGER,
                        MANAGER_PASSWORD));
        log = directory.resolve("slapd.log");
        // With -d, the server stays in the foreground.
        var program = root.resolve("usr/sbin/slapd").toString();
        var command = new ProcessBuilder(program, "-d", "stats", "-f", configuration.toString(), "-h", url)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile());
        if (root.equals(UNPACKED)) {
            command.environment().put("LD_LIBRARY_PATH", unpackedLibraries());
        }
        process = new NodeProcess(command.start());
    }

    /** Returns the directory of the package's own library, whose name depends on the machine's architecture. */
    private static String unpackedLibraries() throws IOException {
        try (var files = Files.walk(UNPACKED.resolve("usr/lib"))) {
            return files.filter(file -> String.valueOf(file.getFileName()).startsWith("libslapi"))
                    .map(file -> String.valueOf(file.getParent()))
                    .findFirst()
                    .orElseThrow();
        }
    }

    /** Waits until the server listens, and creates the entries that hold the users and groups. */
    void awaitStarted() throws NamingException {
        await("slapd's start")
                .atMost(TestCluster.PATIENCE)
                .failFast(() -> assertThat(process.isAlive()).as(log()).isTrue())
                .ignoreExceptionsInstanceOf(CommunicationException.class)
                .untilAsserted(() -> connect().close());
        add(SUFFIX, Map.of("objectClass", "organization", "o", "example"));
        add(USERS, Map.of("objectClass", "organizationalUnit", "ou", "users"));
        add(GROUPS, Map.of("objectClass", "organizationalUnit", "ou", "groups"));
    }

    /** Returns the declaration for {@code login.config}, as an Artemis broker would have it. */
    String loginModule() {
        return """
                org.apache.activemq.artemis.spi.core.security.jaas.LDAPLoginModule sufficient
                    initialContextFactory=com.sun.jndi.ldap.LdapCtxFactory
                    connectionURL="%s"
                    connectionUsername="%s"
                    connectionPassword="%s"
                    connectionProtocol=s
                    authentication=simple
                    userBase="%s"
                    userSearchMatching="(cn={0})"
                    userSearchSubtree=true
                    roleBase="%s"
                    roleName=cn
                    roleSearchMatching="(member={0})"
                    roleSearchSubtree=true;
                """.formatted(url, MANAGER, MANAGER_PASSWORD, USERS, GROUPS);
    }

    void addUser(String name, String password, String... groups) throws NamingException {
        add(user(name), Map.of("objectClass", "person", "cn", name, "sn", name, "userPassword", password));
        for (var group : groups) {
            change(context -> context.modifyAttributes(
                    group(group), DirContext.ADD_ATTRIBUTE, new BasicAttributes("member", user(name), true)));
        }
    }

    /** Adds a group. It contains the manager, because a group cannot be empty. */
    void addGroup(String name) throws NamingException {
        add(group(name), Map.of("objectClass", "groupOfNames", "cn", name, "member", MANAGER));
    }

    void removeUser(String name) throws NamingException {
        change(context -> context.destroySubcontext(user(name)));
    }

    /** Stops the process with SIGSTOP, so that connections are accepted but get no response. */
    void freeze() throws IOException {
        ProcessSignal.STOP.sendTo(process.pid());
    }

    void thaw() throws IOException {
        ProcessSignal.CONT.sendTo(process.pid());
    }

    private String log() throws IOException {
        return Files.readString(log);
    }

    private static String user(String name) {
        return "cn=" + Rdn.escapeValue(name) + "," + USERS;
    }

    private static String group(String name) {
        return "cn=" + name + "," + GROUPS;
    }

    private void add(String name, Map<String, String> values) throws NamingException {
        var attributes = new BasicAttributes(true);
        values.forEach(attributes::put);
        change(context ->
                context.createSubcontext(new LdapName(name), attributes).close());
    }

    private void change(Change change) throws NamingException {
        var context = connect();
        try {
            change.applyTo(context);
        } finally {
            context.close();
        }
    }

    private DirContext connect() throws NamingException {
        var environment = new Properties();
        environment.setProperty(Context.INITIAL_CONTEXT_FACTORY, "com.sun.jndi.ldap.LdapCtxFactory");
        environment.setProperty(Context.PROVIDER_URL, url);
        environment.setProperty(Context.SECURITY_PRINCIPAL, MANAGER);
        environment.setProperty(Context.SECURITY_CREDENTIALS, MANAGER_PASSWORD);
        return new InitialDirContext(environment);
    }

    @Override
    public void close() {
        process.kill();
    }

    private interface Change {
        void applyTo(DirContext context) throws NamingException;
    }
}
