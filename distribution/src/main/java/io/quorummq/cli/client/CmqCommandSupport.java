/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.client;

import io.quorummq.cli.option.ClientUrlFormatter;
import io.quorummq.cli.option.EndpointConverter;
import io.quorummq.cli.option.PointInTime;
import io.quorummq.cli.output.Terminal;
import io.quorummq.cli.output.TimeLeft;
import io.quorummq.cmqclient.CmqClient;
import io.quorummq.cmqclient.CmqErrorResponseException;
import io.quorummq.cmqclient.CmqTransportException;
import io.quorummq.cmqclient.LoginOptions;
import io.quorummq.config.InstanceDirectory;
import io.quorummq.core.CmqError;
import io.quorummq.core.credential.CredentialException;
import io.quorummq.core.file.FileFailure;
import io.quorummq.core.message.NameRules;
import io.quorummq.core.thread.FutureFailure;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.ConnectException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneId;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.TypeConversionException;

/**
 * Shared support for commands that call the CMQ API of a running node: the connection options, the client and the exit
 * codes.
 */
public final class CmqCommandSupport {
    private static final int FAILED = 1;
    private static final String DEFAULT_ENDPOINT = "http://127.0.0.1:8080";

    /** Explains the common errors whose CMQ texts are hard to understand. */
    private static final Map<CmqError, String> ADVICE = Map.of(
            CmqError.UNKNOWN_ACTION,
            "this node or its leader is older than this command",
            CmqError.QUEUE_EXISTS,
            "the name is already in use: see 'quorummq queue list'",
            CmqError.TOPIC_EXISTS,
            "the name is already in use: see 'quorummq topic list'",
            CmqError.SUBSCRIPTION_EXISTS,
            "the topic already has a subscription with this name: see 'quorummq subscription list'",
            CmqError.QUEUE_NOT_FOUND,
            "the queue does not exist: see 'quorummq queue list'",
            CmqError.TOPIC_NOT_FOUND,
            "the topic does not exist: see 'quorummq topic list'",
            CmqError.SUBSCRIPTION_NOT_FOUND,
            "the subscription does not exist: see 'quorummq subscription list'",
            CmqError.SUBSCRIPTION_NAME_FORMAT,
            "the name must be " + NameRules.CMQ_RULE);

    private final InstantSource clock;
    private final RandomGenerator random;
    private final Terminal terminal;

    @Option(
            names = "--endpoint",
            scope = ScopeType.INHERIT,
            paramLabel = "URL",
            converter = EndpointConverter.class,
            description = "HTTP endpoint of the node (default: the endpoint of the instance's running node, otherwise "
                    + DEFAULT_ENDPOINT + ")")
    private @Nullable URI endpoint;

    @Option(
            names = "--tenant",
            scope = ScopeType.INHERIT,
            paramLabel = "TENANT",
            description = "Tenant to act on; for operators only (default: the credential's own tenant)")
    private @Nullable String tenant;

    @Mixin
    private LoginOptions login;

    /** Creates the shared options. The clock and the random source are used to sign requests. */
    public CmqCommandSupport(
            Map<String, String> environment, Path workingDirectory, InstantSource clock, RandomGenerator random) {
        this(environment, workingDirectory, clock, random, Terminal.ofThisProcess());
    }

    public CmqCommandSupport(
            Map<String, String> environment,
            Path workingDirectory,
            InstantSource clock,
            RandomGenerator random,
            Terminal terminal) {
        this.terminal = terminal;
        this.login = new LoginOptions(environment, workingDirectory);
        this.clock = clock;
        this.random = random;
    }

    /**
     * Runs the calls with a new client. An error response, a transport failure or an output failure is printed as one
     * line on stderr and results in exit code 1.
     */
    public int run(CommandSpec command, CommandBody calls) {
        var out = command.commandLine().getOut();
        try (var client = client(command)) {
            calls.execute(client, out);
            out.flush();
            return 0;
        } catch (CompletionException e) {
            if (terminal.showsErrors() && e.getCause() instanceof CmqErrorResponseException rejection) {
                var words = command.root().commandLine().getParseResult().originalArgs();
                return failed(command, RejectionText.of(rejection, words, advice(e)));
            }
            if (e.getCause() instanceof CmqErrorResponseException || e.getCause() instanceof CmqTransportException) {
                return failed(command, e.getCause().getMessage() + advice(e));
            }
            throw e;
        } catch (IOException e) {
            return failed(command, FileFailure.text(e));
        }
    }

    /** Parses the value of a command's time option. */
    public Instant time(CommandLine command, String option, String text) {
        try {
            return new PointInTime(text).at(clock.instant(), ZoneId.systemDefault());
        } catch (TypeConversionException e) {
            throw new ParameterException(command, option + ": " + e.getMessage(), e);
        }
    }

    /** Returns the selected instance directory, which belongs to the target node only if there is no {@link #rest}. */
    public InstanceDirectory home() {
        return login.chosenHome();
    }

    /** Returns a client of the REST API, if the node was specified by its endpoint. */
    public Optional<RestClient> rest() {
        return Optional.ofNullable(endpoint).map(url -> new RestClient(url, login.login()));
    }

    public Terminal terminal() {
        return terminal;
    }

    /** Returns the time remaining until the given instant. */
    public TimeLeft until(Instant time) {
        return new TimeLeft(Duration.between(clock.instant(), time));
    }

    /** Returns the tenant given on the command line. */
    public Optional<String> tenant() {
        return Optional.ofNullable(tenant);
    }

    /** Returns the ID of the credential in use. */
    public String caller() {
        return login.login().user();
    }

    private CmqClient client(CommandSpec command) {
        try {
            var given = endpoint != null
                    ? endpoint
                    : login.endpointOfMountedHome()
                            .map(CmqCommandSupport::mountedEndpoint)
                            .or(() ->
                                    login.endpoint().map(ClientUrlFormatter::of).map(URI::create))
                            .orElse(URI.create(DEFAULT_ENDPOINT));
            return CmqClient.forCommands(given, login.login(), clock, random).actingFor(tenant);
        } catch (CredentialException | IllegalArgumentException e) {
            throw new ParameterException(command.commandLine(), e.getMessage(), e);
        }
    }

    private static URI mountedEndpoint(String text) {
        try {
            return new EndpointConverter().convert(text);
        } catch (TypeConversionException e) {
            throw new IllegalArgumentException(LoginOptions.HOME_ENDPOINT + "=" + e.getMessage(), e);
        }
    }

    private String advice(CompletionException thrown) {
        for (var advice : ADVICE.entrySet()) {
            if (CmqErrorResponseException.is(thrown, advice.getKey())) {
                return "; " + advice.getValue();
            }
        }
        var failure = FutureFailure.cause(thrown);
        return endpoint == null && failure.getCause() instanceof ConnectException ? "; " + login.howToStart() : "";
    }

    private static int failed(CommandSpec command, String failure) {
        command.commandLine().getErr().println(Terminal.printable(failure));
        command.commandLine().getErr().flush();
        return FAILED;
    }

    /** The API calls of one command, including the printing of their results. */
    @FunctionalInterface
    public interface CommandBody {
        void execute(CmqClient client, PrintWriter out) throws IOException;
    }
}
