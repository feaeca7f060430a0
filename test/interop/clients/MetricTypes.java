// Prints the name and type of each counter and summary that ZooKeeper registers with a metrics
// provider. The Prometheus provider exports them under exactly these names.

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import org.apache.zookeeper.metrics.MetricsContext;
import org.apache.zookeeper.metrics.MetricsProvider;
import org.apache.zookeeper.server.ServerMetrics;

public class MetricTypes {
  public static void main(String[] args) {
    MetricsContext context = implement(MetricsContext.class, (self, method, parameters) -> {
      String type = method.getName().replace("get", "").toLowerCase();
      System.out.println(parameters[0] + " " + type + (parameters.length > 1 ? " " + parameters[1] : ""));
      return null;
    });
    ServerMetrics.metricsProviderInitialized(implement(MetricsProvider.class, (self, method, parameters) ->
        method.getName().equals("getRootContext") ? context : "a provider that prints"));
  }

  private static <T> T implement(Class<T> type, InvocationHandler handler) {
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }
}
