import java.util.Properties;
import org.apache.solr.embedded.JettyConfig;
import org.apache.solr.embedded.JettySolrRunner;

/** Starts a Solr node in each of the given home folders and prints its URL. Runs until standard input ends. */
public class Nodes {
  public static void main(String[] homes) throws Exception {
    for (String home : homes) {
      var node = new JettySolrRunner(home, new Properties(), JettyConfig.builder().build());
      node.start();
      System.out.println("Started " + node.getBaseUrl());
    }
    System.in.readAllBytes();
    Runtime.getRuntime().halt(0);
  }
}
