/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.credential;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The parsed text of a credential file. Each credential is one line: {@code secretId secretKey}, optionally followed by
 * {@code roles=a,b}, {@code tenant=t}, {@code older-key=KEY} and {@code near=NAME}. If that name is an address of
 * another tenant, {@code near-tenant=t} follows. Blank lines and lines that begin with {@code #} are comments and are
 * preserved by changes. A line without roles is the form in which {@linkplain ImplicitAccess earlier releases} store full
 * access.
 */
final class CredentialLines {
    static final int CREDENTIALS_MAX = 10_000;

    private static final String ROLES = "roles=";

    /** Replaces {@link #ROLES} if there is an address role, so that a release that would ignore it rejects the line. */
    private static final String ENFORCED_ROLES = "enforced-roles=";

    private static final String TENANT = "tenant=";
    private static final String OLDER_KEY = "older-key=";
    private static final String NEAR = "near=";
    private static final String NEAR_TENANT = "near-tenant=";
    private static final Pattern BLANKS = Pattern.compile("[ \\t]+");
    private static final Pattern COMMA = Pattern.compile(",");
    /** Matches other whitespace that looks like a space, which editors and Chinese input methods produce. */
    private static final Pattern OTHER_BLANK = Pattern.compile("[\\p{IsWhite_Space}&&[^ \\t]]");

    private final String source;
    private final List<String> lines;
    private final Map<String, Credential> byId = new LinkedHashMap<>();

    /**
     * Parses the lines. Malformed lines, duplicate IDs and too many credentials are rejected with the line number.
     *
     * @param source the name of the text in error messages, usually a path
     */
    CredentialLines(String source, List<String> lines) {
        this.source = source;
        this.lines = lines.stream()
                .map(line -> OTHER_BLANK.matcher(line).replaceAll(" "))
                .toList();
        for (var i = 0; i < lines.size(); i++) {
            var credential = parse(this.lines.get(i), i + 1);
            if (credential != null && byId.put(credential.secretId(), credential) != null) {
                throw new CredentialException(
                        source + " line " + (i + 1) + ": secretId " + credential.secretId() + " appears twice");
            }
            if (byId.size() > CREDENTIALS_MAX) {
                throw new CredentialException(
                        source + " line " + (i + 1) + ": more than " + CREDENTIALS_MAX + " credentials");
            }
        }
    }

    /** Returns the credentials keyed by secretId, in line order. The map must not be modified. */
    Map<String, Credential> byId() {
        return byId;
    }

    /** Returns the lines without their terminators. */
    List<String> lines() {
        return lines;
    }

    /** Returns a copy with the credential appended. Throws if its ID already exists. */
    CredentialLines with(Credential added) {
        if (byId.containsKey(added.secretId())) {
            throw new CredentialException("secretId " + added.secretId() + " already exists; remove it first");
        }
        var more = new ArrayList<>(lines);
        more.add(line(added));
        return new CredentialLines(source, more);
    }

    /** Returns a copy with a comment and the credentials appended. Their IDs must be new. */
    CredentialLines withAll(String comment, List<Credential> added) {
        var more = new ArrayList<>(lines);
        more.add("# " + comment);
        added.forEach(credential -> more.add(line(credential)));
        return new CredentialLines(source, more);
    }

    /** Returns a copy with the change applied to one credential. Throws if the ID does not exist. */
    CredentialLines changed(String secretId, UnaryOperator<Credential> change) {
        return replaced(secretId, found -> List.of(line(change.apply(found))));
    }

    /** Returns a copy in which the change is applied to every credential, and every line names its roles. */
    CredentialLines changedAll(UnaryOperator<Credential> change) {
        var changed = new ArrayList<String>();
        for (var i = 0; i < lines.size(); i++) {
            var credential = parse(lines.get(i), i + 1);
            changed.add(credential == null ? lines.get(i) : line(change.apply(credential)));
        }
        return new CredentialLines(source, changed);
    }

    /** Throws {@link CredentialException} for the first credential whose line does not name its roles. */
    void requireRoles() {
        for (var i = 0; i < lines.size(); i++) {
            var credential = parse(lines.get(i), i + 1);
            if (credential != null
                    && BLANKS.splitAsStream(lines.get(i).strip()).skip(2).noneMatch(CredentialLines::namesRoles)) {
                throw new CredentialException(source + " line " + (i + 1) + ": user " + credential.secretId()
                        + " needs a grant: add " + ROLES + "ROLE to the line, such as " + ROLES
                        + Credential.ADMINISTRATOR
                        + ", " + ROLES + Credential.FULL_ACCESS + " or " + ROLES + AddressRole.SEND.on("ADDRESS"));
            }
        }
    }

    private static boolean namesRoles(String word) {
        return word.startsWith(ROLES) || word.startsWith(ENFORCED_ROLES);
    }

    /**
     * Returns whether the credential still exists with all its keys and roles, so that clients that logged in with it
     * can continue.
     */
    boolean includes(Credential credential) {
        var now = byId.get(credential.secretId());
        return now != null && now.includes(credential);
    }

    /** Returns a copy without the given credential. Throws if the ID does not exist. */
    CredentialLines without(String secretId) {
        return replaced(secretId, found -> List.of());
    }

    private CredentialLines replaced(String secretId, Function<Credential, List<String>> by) {
        if (!byId.containsKey(secretId)) {
            throw new CredentialException("secretId " + CredentialException.shown(secretId) + " is unknown");
        }
        var rest = new ArrayList<String>();
        for (var i = 0; i < lines.size(); i++) {
            var credential = parse(lines.get(i), i + 1);
            if (credential == null || !credential.secretId().equals(secretId)) {
                rest.add(lines.get(i));
            } else {
                rest.addAll(by.apply(credential));
            }
        }
        return new CredentialLines(source, rest);
    }

    private @Nullable Credential parse(String line, int number) {
        var text = line.strip();
        if (text.isEmpty() || text.startsWith("#")) {
            return null;
        }
        var words = BLANKS.split(text, -1);
        if (words.length < 2) {
            throw new CredentialException(source + " line " + number
                    + ": a credential needs two words, secretId and secretKey, but the line has only one");
        }
        try {
            return credential(words);
        } catch (CredentialException e) {
            throw new CredentialException(source + " line " + number + ": " + e.getMessage(), e);
        }
    }

    private static Credential credential(String[] words) {
        Set<String> roles = null;
        String olderKey = null;
        String tenant = null;
        String near = null;
        String nearTenant = null;
        for (var word : List.of(words).subList(2, words.length)) {
            if (namesRoles(word) && roles == null) {
                roles = COMMA.splitAsStream(word.substring(word.indexOf('=') + 1))
                        .filter(role -> !role.isEmpty())
                        .collect(Collectors.toSet());
            } else if (word.startsWith(OLDER_KEY) && olderKey == null) {
                olderKey = word.substring(OLDER_KEY.length());
            } else if (word.startsWith(TENANT) && tenant == null) {
                tenant = word.substring(TENANT.length());
            } else if (word.startsWith(NEAR) && near == null) {
                near = word.substring(NEAR.length());
            } else if (word.startsWith(NEAR_TENANT) && nearTenant == null) {
                nearTenant = word.substring(NEAR_TENANT.length());
            } else {
                // The word is not shown, because it may be part of a key.
                throw new CredentialException(
                        "the two words secretId and secretKey may be followed only by " + ROLES + "NAME,NAME, " + TENANT
                                + "NAME, " + NEAR + "NAME and " + OLDER_KEY + "KEY, each at most once");
            }
        }
        var read = new Credential(words[0], words[1], olderKey, roles == null ? Set.of(Credential.FULL_ACCESS) : roles);
        var owned = tenant == null ? read : read.withTenant(tenant);
        var other = nearTenant;
        return near == null
                ? owned
                : owned.withNear(near, named -> named.value().equals(other));
    }

    static String line(Credential credential) {
        var line = new StringBuilder(credential.secretId()).append(' ').append(credential.secretKey());
        line.append(' ')
                .append(credential.hasAddressRole() ? ENFORCED_ROLES : ROLES)
                .append(String.join(",", credential.roles()));
        if (!credential.tenant().isDefault()) {
            line.append(' ').append(TENANT).append(credential.tenant());
        }
        if (credential.olderKey() != null) {
            line.append(' ').append(OLDER_KEY).append(credential.olderKey());
        }
        credential.near().ifPresent(near -> line.append(' ').append(NEAR).append(near));
        var target = credential.target();
        if (target != null && !target.tenant().equals(credential.tenant())) {
            line.append(' ').append(NEAR_TENANT).append(target.tenant());
        }
        return line.toString();
    }
}
