/** What a node keeps on its machine and offers to its operator: the profile, the files of jobs, and monitoring. */
@SuppressWarnings({"module", "requires-automatic"}) // apps is built later. Prometheus and TomlJ have no descriptor.
module dev.starling.node {
    requires static transitive org.jspecify;
    requires transitive dev.starling.net;
    requires transitive dev.starling.programs;
    requires io.prometheus.metrics.model;
    requires io.prometheus.writer.text;
    requires jdk.management;
    requires org.tomlj;

    exports dev.starling.node.host to
            dev.starling.apps;
    exports dev.starling.node.chat to
            dev.starling.apps;
    exports dev.starling.node.contact to
            dev.starling.apps;
    exports dev.starling.node.fleet to
            dev.starling.apps;
    exports dev.starling.node.network to
            dev.starling.apps;
    exports dev.starling.node.inbox to
            dev.starling.apps;
    exports dev.starling.node.input to
            dev.starling.apps;
    exports dev.starling.node.jobs to
            dev.starling.apps;
    exports dev.starling.node.profile to
            dev.starling.apps;
    exports dev.starling.node.service to
            dev.starling.apps;
    exports dev.starling.node.monitoring to
            dev.starling.apps;
}
