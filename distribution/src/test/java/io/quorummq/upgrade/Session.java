/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.upgrade;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import picocli.CommandLine;

/**
 * Runs CLI commands and HTTP requests against a running node, and reports the outcome of each and the JSON members or
 * metrics in its response. This class must be able to run with the JAR files of any version.
 */
final class Session {
    private static final Pattern MEMBER = Pattern.compile("\\\\?\"(\\w+)\\\\?\" *:");
    private static final Pattern LABEL_VALUE = Pattern.compile("=\"[^\"]*\"");
    /** Garbage collection metrics are excluded, because they appear only after the first collection. */
    private static final Pattern METRIC = Pattern.compile("(quorummq|process|system|jvm_memory)_\\S*");

    private static final Pattern HANDLE = Pattern.compile("\"receiptHandle\" *: *\"(\\w+)\"");
    private static final Pattern CODE = Pattern.compile("\"code\":(\\d+),\"message\":\"(\\(\\d+\\))?");
    private static final Pattern API3_ERROR = Pattern.compile("\"Code\":\"([\\w.]+)\"");

    private static final Set<String> OF_A_HOME = Set.of(
            "queue",
            "send",
            "receive",
            "credential",
            "cluster",
            "shard",
            "bench",
            "topic",
            "subscription",
            "publish",
            "trace",
            "tenant",
            "connections",
            "definitions",
            "message",
            "config",
            "plugins",
            "standby",
            "status",
            "quarantine");

    private final String home;
    private final int cmqPort;
    private final int adminPort;
    private final String secretId;
    private final String secretKey;
    private final CommandLine quorummq;
    private final HttpClient http = HttpClient.newHttpClient();
    private String receiptHandle = "";

    Session(Path home, int cmqPort, int adminPort, String secretId, String secretKey)
            throws ReflectiveOperationException {
        this.home = home.toString();
        this.cmqPort = cmqPort;
        this.adminPort = adminPort;
        this.secretId = secretId;
        this.secretKey = secretKey;
        this.quorummq = PublicInterface.commandLine();
    }

    /**
     * Appends to each line of a file the outcome that this version produces for it. Arguments: the file, followed by
     * the constructor's arguments.
     */
    public static void main(String[] arguments) throws Exception {
        var session = new Session(
                Path.of(arguments[1]),
                Integer.parseInt(arguments[2]),
                Integer.parseInt(arguments[3]),
                arguments[4],
                arguments[5]);
        var file = Path.of(arguments[0]);
        var lines = new ArrayList<String>();
        for (var line : Files.readAllLines(file)) {
            lines.add(line.startsWith("#") ? line : request(line) + " => " + session.perform(request(line)));
        }
        Files.write(file, lines);
    }

    /** Returns a line without its recorded outcome. */
    static String request(String line) {
        return line.replaceFirst(" => .*", "");
    }

    /**
     * Executes a request and returns its exit code, CMQ codes or HTTP status, followed by the names in the response.
     */
    String perform(String request) throws Exception {
        var words = List.of(request.replace("RECEIPT_HANDLE", receiptHandle).split(" "));
        return switch (words.get(0)) {
            case "quorummq" -> command(words.subList(1, words.size()));
            case "REST" -> rest(words.get(1), words.get(2), words.size() > 3 ? words.get(3) : "");
            case "TC3" -> api3(words.get(1), words.get(2), words.get(3));
            default -> words.get(1).matches("/(health|metrics).*") ? admin(words.get(1)) : cmq(words);
        };
    }

    private String command(List<String> words) {
        var out = new StringWriter();
        var all = new ArrayList<>(words);
        if (OF_A_HOME.contains(words.get(0))) {
            all.addAll(List.of("--home", home));
        }
        var code = quorummq.setOut(new PrintWriter(out))
                .setErr(new PrintWriter(new StringWriter()))
                .execute(all.toArray(String[]::new));
        noteReceiptHandle(out.toString());
        return code + members(out.toString());
    }

    private String admin(String path) throws IOException, InterruptedException {
        var answer = http.send(
                HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + adminPort + path))
                        .build(),
                BodyHandlers.ofString());
        return answer.statusCode() + (path.equals("/metrics") ? metrics(answer.body()) : "");
    }

    /** Sends a CMQ request that is signed as the manual describes. */
    private String cmq(List<String> words) throws IOException, InterruptedException, GeneralSecurityException {
        var host = "127.0.0.1:" + cmqPort;
        var parameters = new TreeMap<>(Map.of(
                "Timestamp",
                "" + System.currentTimeMillis() / 1000,
                "Nonce",
                "" + System.nanoTime() % 1_000_000,
                "SecretId",
                secretId));
        for (var word : words.subList(2, words.size())) {
            parameters.put(word.split("=", 2)[0], word.split("=", 2)[1]);
        }
        var mac = Mac.getInstance("HmacSHA1");
        mac.init(new SecretKeySpec(secretKey.getBytes(UTF_8), "HmacSHA1"));
        var signed = words.get(0) + host + words.get(1) + "?" + text(parameters, value -> value);
        parameters.put("Signature", Base64.getEncoder().encodeToString(mac.doFinal(signed.getBytes(UTF_8))));
        var encoded = text(parameters, value -> URLEncoder.encode(value, UTF_8));
        var url = "http://" + host + words.get(1);
        var request = words.get(0).equals("GET")
                ? HttpRequest.newBuilder(URI.create(url + "?" + encoded))
                : HttpRequest.newBuilder(URI.create(url)).POST(BodyPublishers.ofString(encoded));
        var answer = http.send(request.build(), BodyHandlers.ofString()).body();
        noteReceiptHandle(answer);
        var code = CODE.matcher(answer);
        return (code.find() ? code.group(1) + (code.group(2) == null ? "" : code.group(2)) : answer) + members(answer);
    }

    private void noteReceiptHandle(String json) {
        var handle = HANDLE.matcher(json);
        receiptHandle = handle.find() ? handle.group(1) : receiptHandle;
    }

    /** Calls the REST API. NOW in the path stands for the current second. */
    private String rest(String method, String path, String body) throws IOException, InterruptedException {
        var url =
                "http://127.0.0.1:" + cmqPort + "/api/v1" + path.replace("NOW", "" + System.currentTimeMillis() / 1000);
        var request = HttpRequest.newBuilder(URI.create(url))
                .header(
                        "Authorization",
                        "Basic " + Base64.getEncoder().encodeToString((secretId + ":" + secretKey).getBytes(UTF_8)))
                .method(method, BodyPublishers.ofString(body));
        var response = http.send(request.build(), BodyHandlers.ofString());
        noteReceiptHandle(response.body());
        // The members of the OpenAPI document describe the API, and are not part of it.
        return response.statusCode() + (path.equals("/openapi.json") ? "" : members(response.body()));
    }

    /** A call of API 3.0, whose outcome is its error code or OK. NOW in the body stands for the current second. */
    private String api3(String version, String action, String json)
            throws IOException, InterruptedException, GeneralSecurityException {
        var host = "127.0.0.1:" + cmqPort;
        var now = Instant.ofEpochMilli(System.currentTimeMillis());
        var time = Long.toString(now.getEpochSecond());
        var body = json.replace("NOW", time);
        var scope = LocalDate.ofInstant(now, ZoneOffset.UTC) + "/tdmq/tc3_request";
        var canonical =
                "POST\n/\n\ncontent-type:application/json\nhost:" + host + "\n\ncontent-type;host\n" + sha256(body);
        var steps = new ArrayList<>(List.of(scope.split("/", -1)));
        steps.add(String.join("\n", "TC3-HMAC-SHA256", time, scope, sha256(canonical)));
        var signature = ("TC3" + secretKey).getBytes(UTF_8);
        for (var step : steps) {
            var mac = Mac.getInstance("HmacSHA256");
            mac.init(new SecretKeySpec(signature, "HmacSHA256"));
            signature = mac.doFinal(step.getBytes(UTF_8));
        }
        var request = HttpRequest.newBuilder(URI.create("http://" + host + "/"))
                .header("Content-Type", "application/json")
                .header("X-TC-Action", action)
                .header("X-TC-Version", version)
                .header("X-TC-Timestamp", time)
                .header(
                        "Authorization",
                        "TC3-HMAC-SHA256 Credential=%s/%s, SignedHeaders=content-type;host, Signature=%s"
                                .formatted(secretId, scope, HexFormat.of().formatHex(signature)))
                .POST(BodyPublishers.ofString(body));
        var answer = http.send(request.build(), BodyHandlers.ofString()).body();
        var error = API3_ERROR.matcher(answer);
        return (error.find() ? error.group(1) : "OK") + members(answer);
    }

    private static String sha256(String text) throws GeneralSecurityException {
        return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(text.getBytes(UTF_8)));
    }

    private static String text(Map<String, String> parameters, UnaryOperator<String> encoding) {
        return parameters.entrySet().stream()
                .map(each -> each.getKey() + "=" + encoding.apply(each.getValue()))
                .collect(Collectors.joining("&"));
    }

    private static String members(String json) {
        return distinct(MEMBER.matcher(json).results().map(member -> member.group(1)));
    }

    private static String metrics(String text) {
        return distinct(text.lines()
                .map(line -> METRIC.matcher(LABEL_VALUE.matcher(line).replaceAll("")))
                .filter(Matcher::lookingAt)
                .map(Matcher::group));
    }

    private static String distinct(Stream<String> names) {
        return names.distinct().sorted().map(name -> " " + name).collect(Collectors.joining());
    }
}
