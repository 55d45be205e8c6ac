package dev.starling.lab.claims;

/** The publications that the claims cite. */
final class Citations {
    static final String ADAR = "Adar and Huberman, “Free Riding on Gnutella”, 2000";
    static final String ATTIYA =
            "Attiya and Welch, “Distributed Computing: Fundamentals, Simulations, and Advanced Topics”, 2004, chapter 2";
    static final String BIMODAL = "Birman et al., “Bimodal Multicast”, 1999";
    static final String BITTORRENT = "Cohen, “Incentives Build Robustness in BitTorrent”, 2003";
    static final String BOINC = "Anderson, “BOINC: A Platform for Volunteer Computing”, 2020";
    static final String CALLAWAY =
            "Callaway, Newman, Strogatz and Watts, “Network Robustness and Fragility: Percolation on Random Graphs”, 2000";
    static final String COHEN_SHENKER =
            "Cohen and Shenker, “Replication Strategies in Unstructured Peer-to-Peer Networks”, 2002";
    static final String CYCLON =
            "Voulgaris, Gavidia and van Steen, “CYCLON: Inexpensive Membership Management for Unstructured P2P Overlays”, 2005";
    static final String DANDELION =
            "Venkatakrishnan, Fanti and Viswanath, “Dandelion: Redesigning the Bitcoin Network for Anonymity”, 2017";
    static final String DANDELION_PLUS =
            "Fanti et al., “Dandelion++: Lightweight Cryptocurrency Networking with Formal Anonymity Guarantees”, 2018";
    static final String DEMERS =
            "Demers et al., “Epidemic Algorithms for Replicated Database Maintenance”, 1987 (Xerox report CSL-89-1)";
    static final String EIGENTRUST =
            "Kamvar, Schlosser and Garcia-Molina, “The EigenTrust Algorithm for Reputation Management in P2P Networks”, 2003";
    static final String ELMELEEGY =
            "Elmeleegy, Cox and Ng, “On Count-to-Infinity Induced Forwarding Loops in Ethernet Networks”, 2006";
    static final String FANTI = "Fanti and Viswanath, “Anonymity Properties of the Bitcoin P2P Network”, 2017";
    static final String FRIEZE =
            "Frieze and Grimmett, “The Shortest-Path Problem for Graphs with Random Arc-Lengths”, 1985";
    static final String GIA = "Chawathe et al., “Making Gnutella-like P2P Systems Scalable”, 2003";
    static final String GUPTA = "Gupta, “Gossip Analysis”, a lecture of the online course “Cloud Computing Concepts”";
    static final String HYPARVIEW =
            "Leitão, Pereira and Rodrigues, “HyParView: A Membership Protocol for Reliable Gossip-Based Broadcast”, 2007";
    static final String KADEMLIA =
            "Maymounkov and Mazières, “Kademlia: A Peer-to-Peer Information System Based on the XOR Metric”, 2002";
    static final String KARP = "Karp, Schindelhauer, Shenker and Vöcking, “Randomized Rumor Spreading”, 2000";
    static final String KERMARREC =
            "Kermarrec, Massoulié and Ganesh, “Probabilistic Reliable Dissemination in Large-Scale Systems”, 2003";
    static final String KLEINROCK = "Kleinrock, “Queueing Systems, Volume 1: Theory”, 1975";
    static final String LEGOUT =
            "Legout, Urvoy-Keller and Michiardi, “Rarest First and Choke Algorithms Are Enough”, 2006";
    static final String LIFEGUARD =
            "Dadgar, Phillips and Currey, “Lifeguard: Local Health Awareness for More Accurate Failure Detection”, 2018";
    static final String LV =
            "Lv, Cao, Cohen, Li and Shenker, “Search and Replication in Unstructured Peer-to-Peer Networks”, 2002";
    static final String PITTEL = "Pittel, “On Spreading a Rumor”, 1987";
    static final String PLUMTREE = "Leitão, Pereira and Rodrigues, “Epidemic Broadcast Trees”, 2007";
    static final String QIU =
            "Qiu and Srikant, “Modeling and Performance Analysis of BitTorrent-Like Peer-to-Peer Networks”, 2004";
    static final String RIPEANU = "Ripeanu, Foster and Iamnitchi, “Mapping the Gnutella Network”, 2002";
    static final String RITTER = "Ritter, “Why Gnutella Can't Scale. No, Really.”, 2001";
    static final String ROHRS = "Rohrs and Falco, “Improving Gnutella's Ping/Pong Scheme”, 2001";
    static final String RSTP = "IEEE 802.1D-2004, clause 17 (formerly IEEE 802.1w)";
    static final String SARMENTA = "Sarmenta, “Sabotage-Tolerance Mechanisms for Volunteer Computing Systems”, 2002";
    static final String SAROIU =
            "Saroiu, Gummadi and Gribble, “A Measurement Study of Peer-to-Peer File Sharing Systems”, 2002";
    static final String SRIDHAR = "Sridhar et al., “Content Censorship in the InterPlanetary File System”, 2023";
    static final String STP = "IEEE 802.1D-1998, clause 8";
    static final String SWIM =
            "Das, Gupta and Motivala, “SWIM: Scalable Weakly-consistent Infection-style Process Group Membership Protocol”, 2002";

    private Citations() {}
}
