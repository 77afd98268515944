/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.admin;

import io.quorummq.cli.client.AttributeParser;
import io.quorummq.cli.client.AttributePrinter;
import io.quorummq.cli.client.CmqCommand;
import io.quorummq.cli.client.CmqCommandSupport;
import io.quorummq.cli.client.ListOptions;
import io.quorummq.cli.output.JsonPrinter;
import io.quorummq.cli.output.ListingReport;
import io.quorummq.cmqclient.PagedListAction;
import io.quorummq.core.tenant.Quota;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code quorummq tenant} commands, which manage the tenants of a cluster and their quotas. */
@Command(
        name = "tenant",
        addMethodSubcommands = false,
        mixinStandardHelpOptions = true,
        description = "List, show, create, limit and delete tenants of a running node.")
public final class TenantCommand extends CmqCommand implements Runnable {
    private static final String LIMITS =
            "Quotas: maxRequestsPerSecond, maxBytesPerSecond, maxQueues, maxTopics, maxSubscriptions, maxConnections,"
                    + " maxLeased, maxDelayed; each takes a number or none";
    private static final List<String> QUOTAS =
            Stream.of(Quota.values()).map(Quota::parameter).toList();
    private static final AttributeParser WORDS = new AttributeParser("a tenant", QUOTAS, List.of());
    private static final AttributeParser CHANGES = new AttributeParser(
            "a tenant", Stream.concat(QUOTAS.stream(), Stream.of("spread")).toList(), List.of());

    public TenantCommand(CmqCommandSupport commands) {
        super(commands);
    }

    @Override
    public void run() {
        throw usageError("missing subcommand for tenant: list, show, create, set or delete");
    }

    @Command(name = "list", mixinStandardHelpOptions = true, description = "List tenants and their resource usage.")
    int list(
            @Parameters(
                            arity = "0..1",
                            paramLabel = "WORD",
                            description = "Show only tenants whose name contains this text")
                    @Nullable
                    String word,
            @Mixin ListOptions list) {
        return list.search(commands, spec, ListingReport.TENANTS, word);
    }

    @Command(name = "show", mixinStandardHelpOptions = true, description = "Show a tenant's resource usage and limits.")
    int show(
            @Parameters(paramLabel = "TENANT", description = "Tenant name") String tenant,
            @Option(names = "--json", description = "Print a JSON object") boolean json) {
        return commands.run(spec, (client, out) -> {
            for (var row : PagedListAction.TENANTS.all(client, Map.of("tenant", tenant))) {
                if (!row.text("tenantName").equals(tenant)) {
                    continue;
                }
                if (json) {
                    JsonPrinter.print(out, row.members());
                } else {
                    AttributePrinter.print(commands.terminal(), out, row.members(), name -> false);
                }
            }
        });
    }

    @Command(
            name = "create",
            mixinStandardHelpOptions = true,
            description = "Create a tenant. Use 'credential add --tenant' to create a credential for it.")
    int create(
            @Parameters(
                            index = "0",
                            paramLabel = "TENANT",
                            description = "Tenant name: lowercase letters, digits and hyphens")
                    String tenant,
            @Parameters(index = "1..*", arity = "0..*", paramLabel = "LIMIT=VALUE", description = LIMITS) @Nullable
                    List<String> limits,
            @Option(
                            names = "--shard",
                            paramLabel = "NUMBER",
                            description = "Shard for the tenant (default: the one with the fewest tenants)")
                    @Nullable
                    Integer shard) {
        var parameters = parameters(WORDS, tenant, limits == null ? List.of() : limits);
        if (shard != null) {
            parameters.put("shard", shard.toString());
        }
        return call("CreateTenant", parameters);
    }

    @Command(
            name = "set",
            mixinStandardHelpOptions = true,
            description = "Change limits of a tenant, or let it spread over shards.")
    int set(
            @Parameters(index = "0", paramLabel = "TENANT", description = "Tenant name") String tenant,
            @Parameters(
                            index = "1..*",
                            arity = "1..*",
                            paramLabel = "LIMIT=VALUE",
                            description = LIMITS + ". spread=1 allows splits inside the tenant")
                    List<String> limits) {
        return call("SetTenantAttributes", parameters(CHANGES, tenant, limits));
    }

    @Command(
            name = "delete",
            mixinStandardHelpOptions = true,
            description = "Delete a tenant that has no credentials, queues, topics or dead letters.")
    int delete(@Parameters(paramLabel = "TENANT", description = "Tenant name") String tenant) {
        return call("DeleteTenant", parameters(WORDS, tenant, List.of()));
    }

    private Map<String, String> parameters(AttributeParser parser, String tenant, List<String> limits) {
        var parameters = new HashMap<>(parser.parse(spec.commandLine(), limits));
        parameters.replaceAll((limit, value) -> value.isEmpty() ? "none" : value);
        parameters.put("tenantName", tenant);
        return parameters;
    }

    private int call(String action, Map<String, String> parameters) {
        return commands.run(
                spec, (client, out) -> client.call(action, parameters).join());
    }
}
