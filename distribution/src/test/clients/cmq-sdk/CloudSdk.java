/* SPDX-License-Identifier: Apache-2.0 */
import com.tencentcloudapi.tdmq.v20200217.models.DescribeCmqQueuesRequest;
import com.tencentcloudapi.cmq.v20190304.CmqClient;
import com.tencentcloudapi.common.AbstractClient;
import com.tencentcloudapi.common.AbstractModel;
import com.tencentcloudapi.common.Credential;
import com.tencentcloudapi.common.exception.TencentCloudSDKException;
import com.tencentcloudapi.common.profile.ClientProfile;
import com.tencentcloudapi.tdmq.v20200217.TdmqClient;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * Runs a script of calls through the typed methods of the Tencent Cloud SDK for API 3.0. Arguments: host and port,
 * secretId, secretKey, script.
 */
public final class CloudSdk {
    public static void main(String[] arguments) throws Exception {
        var credential = new Credential(arguments[1], arguments[2]);
        run(new TdmqClient(credential, "any", profile(arguments[0], "POST")), "tdmq", arguments[3]);
        run(new CmqClient(credential, "any", profile(arguments[0], "GET")), "cmq", arguments[3]);
        var unsigned = profile(arguments[0], "POST");
        unsigned.setUnsignedPayload(true);
        new TdmqClient(credential, "any", unsigned).DescribeCmqQueues(new DescribeCmqQueuesRequest());
        System.exit(0);
    }

    private static ClientProfile profile(String endpoint, String method) {
        var profile = new ClientProfile();
        profile.getHttpProfile().setProtocol("http://");
        profile.getHttpProfile().setEndpoint(endpoint);
        profile.getHttpProfile().setReqMethod(method);
        return profile;
    }

    private static void run(AbstractClient client, String version, String script) throws Exception {
        var methods = new TreeMap<String, Method>();
        for (var method : client.getClass().getDeclaredMethods()) {
            if (method.getName().matches(version.equals("cmq") ? "[A-Z].*" : ".*Cmq.*")) {
                methods.put(method.getName(), method);
            }
        }
        var uncalled = new TreeSet<>(methods.keySet());
        for (var line : Files.readAllLines(Path.of(script))) {
            var words = line.replace("NOW", Long.toString(System.currentTimeMillis() / 1000 - 60))
                    .split(" ");
            if (!words[0].equals(version) && !words[0].equals("both")) {
                continue;
            }
            var action = version.equals("cmq") ? words[1].replace("Cmq", "") : words[1];
            var answer = methods.containsKey(action)
                    ? call(client, methods.get(action), words[2])
                    : client.call(action, words[2]);
            uncalled.remove(action);
            for (var i = 3; i < words.length; i++) {
                if (!Pattern.compile(words[i]).matcher(answer).find()) {
                    throw new AssertionError(version + " " + action + " lacks " + words[i] + ": " + answer);
                }
            }
        }
        if (!uncalled.isEmpty()) {
            throw new AssertionError("the script lacks " + uncalled);
        }
    }

    private static String call(AbstractClient client, Method method, String request) throws Exception {
        try {
            return AbstractModel.toJsonString((AbstractModel)
                    method.invoke(client, AbstractModel.fromJsonString(request, method.getParameterTypes()[0])));
        } catch (InvocationTargetException e) {
            var refusal = (TencentCloudSDKException) e.getCause();
            return refusal.getErrorCode() + ": " + refusal.getMessage();
        }
    }
}
