package dev.starling.lab.claims;

import static dev.starling.lab.simulations.Simulations.experiment;

import dev.starling.lab.experiment.Claim;
import dev.starling.lab.experiment.Claim.Point;
import dev.starling.lab.experiment.Claim.Relation;
import dev.starling.lab.experiment.Claim.Verdict;
import dev.starling.lab.experiment.ClaimSource;
import dev.starling.lab.experiment.Experiment;
import dev.starling.lab.experiment.Syntax;
import dev.starling.lab.search.Zipf;
import dev.starling.lab.simulations.WalkExperiment.Replication;
import java.util.ArrayList;
import java.util.List;

/** Claims about Napster, Gnutella and random walks. */
public final class SearchClaims implements ClaimSource {

    @Override
    public String subject() {
        return "Search in Napster, Gnutella and random walks";
    }

    @Override
    public List<Symbol> symbols() {
        return List.of(
                new Symbol("N", "the number of peers"),
                new Symbol("d", "the degree: the number of links per peer"),
                new Symbol("s", "the server's time per request"),
                new Symbol("ρ", "the server's load: the arrival rate times s"),
                new Symbol("m", "the number of distinct objects"),
                new Symbol("q", "the fraction of searches that ask for an object"),
                new Symbol("r", "the mean fraction of peers that have a copy of an object"));
    }

    @Override
    public List<Claim> claims() {
        return List.of(
                napsterQueue(),
                napsterDeath(),
                pingShare(),
                pongCaching(),
                responses(),
                walks(),
                rings(),
                replication(),
                gia());
    }

    private static Experiment napster(int perSecond) {
        return experiment(
                "napster --peers 500 --seconds 300 --service-rate 100 --queue 10000",
                "--items 1000 --free-riders 0.6 --files 10 --rate",
                perSecond);
    }

    private static Claim napsterQueue() {
        List<Point> points = new ArrayList<>();
        for (int load : new int[] {20, 50, 80, 90}) {
            double rho = load / 100.0;
            double wait = 10 + rho * 10 / (2 * (1 - rho));
            points.add(new Point("load=" + rho, rho, napster(load), 5, "waitMs", wait, Relation.EQUAL, 0.15 * wait));
        }
        return new Claim(
                "napster-queue",
                "A central index responds like a single-server queue until it is saturated",
                "The Pollaczek–Khinchine formula, as in " + Citations.KLEINROCK,
                "a mean response time of s + ρs/(2(1 − ρ)), as in an M/D/1 queue",
                "N = 500, a capacity of 100 requests per second, ρ = 0.2 to 0.9, 300 s",
                "15 %",
                "server load ρ",
                points,
                Verdict.DOES_NOT_HOLD,
                null);
    }

    private static Claim napsterDeath() {
        Experiment killed = experiment(
                "napster --peers 200 --rate 20 --seconds 60 --kill-at 30 --service-rate 0",
                "--items 100 --free-riders 0 --files 10 --skew 0");
        return new Claim(
                "napster-death",
                "When the central server fails, every search fails, although all files are still available",
                Citations.LV + ", on centralized directories",
                "a success rate of 1 before the failure, and 0 after it",
                "200 sharing peers, 100 distinct files; the server fails halfway through the run",
                "none, except for one search in flight",
                "phase",
                List.of(
                        new Point("before", 0, killed, 5, "success", 1, Relation.EQUAL, 0.005),
                        new Point("after", 1, killed, 5, "successAfter", 0, Relation.EQUAL, 1e-9)),
                Verdict.DOES_NOT_HOLD,
                null);
    }

    private static Claim pingShare() {
        Experiment equal = experiment("gnutella --graph random:3.4 --peers 1000 --ttl 7 --queries 50 --pings 50");
        return new Claim(
                "ping-pong-share",
                "More than half of Gnutella's traffic was PING and PONG",
                Citations.RIPEANU,
                "in November 2000, 55 % of the traffic was PING and PONG and 36 % was queries, so PING and"
                        + " PONG were 0.60 of their sum; after June 2001 they were 8 %",
                "Gnutella 0.4, N = 1,000, mean degree 3.4, TTL 7, one ping per query",
                "0.05",
                "pings per query",
                List.of(new Point("1 ping a query", 1, equal, 5, "pingPongShare", 0.60, Relation.EQUAL, 0.05)),
                Verdict.NOT_REPRODUCIBLE,
                "The fraction depends on how many pings the clients of that time sent per query, and on the"
                        + " network's size, because each PONG travels several hops. Neither is known. The simulation"
                        + " gives 0.69 with one ping per query, about 0.60 with two pings per three queries, and 0.08"
                        + " with one per thirty.");
    }

    private static Claim pongCaching() {
        List<Point> points = new ArrayList<>();
        for (int peers : new int[] {500, 2000}) {
            points.add(new Point(
                    "N=" + peers,
                    Math.log10(peers),
                    experiment("gnutella --gnutella 0.6 --queries 1 --peers", peers),
                    2,
                    "pingPongRate",
                    131,
                    Relation.EQUAL,
                    13));
        }
        return new Claim(
                "pong-caching",
                "With pong caching, the traffic per link for peer discovery does not depend on the network's" + " size",
                Citations.ROHRS,
                "(23 + 10·37)/3 = 131 bytes per second in each direction",
                "Gnutella 0.6, N = 500 and 2,000; a PING every 3 s is answered with ten PONGs",
                "10 %",
                "network size (log10 N)",
                points,
                Verdict.DOES_NOT_HOLD,
                null);
    }

    private static Claim responses() {
        Experiment network = experiment(
                "gnutella --graph random:8 --peers 10000 --queries 100 --pings 0",
                "--items 50000 --popularity 0.8 --free-riders 0.66 --files 60 --skew 0.9");
        return new Claim(
                "top-responses",
                "The top 1 % of the sharing peers hold 37 % of the files and send 47 % of the responses",
                Citations.ADAR,
                "fractions of 0.37 and 0.47, while two thirds of the peers share nothing",
                "Gnutella 0.4, N = 10,000; files are drawn by popularity (Zipf exponent 0.8), and their"
                        + " numbers are fitted to the first figure",
                "0.05",
                "statistic",
                List.of(
                        new Point("files (input)", 0, network, 2, "topFiles", 0.37, Relation.EQUAL, 0.05),
                        new Point("answers", 1, network, 2, "topAnswers", 0.47, Relation.EQUAL, 0.05)),
                Verdict.NOT_REPRODUCIBLE,
                "The distribution of files is an input. With independently drawn files, the top 1 % send a"
                        + " smaller fraction of the responses than they hold of the files, because even a large"
                        + " collection has each popular file only once. In the study, their files were requested more"
                        + " often, which does not follow from the numbers of files.");
    }

    private static List<Point> onGraphs(String number, double claimed, double within) {
        List<Point> points = new ArrayList<>();
        for (String graph : List.of("random:4", "regular:4", "powerlaw:2.2")) {
            Experiment walks =
                    experiment("walks --peers 10000 --walkers 16 --walk-ttl 4096 --ttl 10 --queries 50 --graph", graph);
            points.add(new Point(graph, points.size(), walks, 3, number, claimed, Relation.AT_LEAST, within));
        }
        return points;
    }

    private static Claim walks() {
        return new Claim(
                "walks-save",
                "Random walks find what a flood finds, with about two orders of magnitude less traffic",
                Citations.LV,
                "at least 100 times fewer messages",
                "N = 10,000; 16 walkers that check with the requester every 4 hops; floods reach all peers; 1"
                        + " % of the peers have a copy",
                "50 %",
                "topology",
                onGraphs("walkSaves", 100, 50),
                Verdict.DOES_NOT_HOLD,
                null);
    }

    private static Claim rings() {
        return new Claim(
                "rings-save",
                "For objects that are not rare, an expanding ring search needs an order of magnitude less"
                        + " traffic than a flood",
                Citations.LV,
                "at least 10 times fewer messages",
                "N = 10,000; floods reach all peers; 1 % of the peers have a copy",
                "50 %",
                "topology",
                onGraphs("ringSaves", 10, 5),
                Verdict.DOES_NOT_HOLD,
                null);
    }

    private static Claim replication() {
        double copies = 0.02;
        int objects = 100;
        Zipf asked = new Zipf(objects, 1.2);
        double roots = 0;
        for (int i = 0; i < objects; i++) {
            roots += Math.sqrt(asked.share(i));
        }
        double alike = 1 / copies;
        double root = roots * roots / objects / copies;
        return new Claim(
                "square-root",
                "Replication in proportion to the square root of popularity gives the shortest searches;"
                        + " uniform and proportional replication are equally good",
                Citations.COHEN_SHENKER + "; " + Citations.LV,
                "a search visits 1/r peers with uniform or proportional replication, and (Σ√q)²/(mr) with"
                        + " square-root replication",
                "one walker, N = 10,000, d = 16, m = 100 with a Zipf exponent of 1.2, r = 2 %",
                "15 %",
                "exponent of popularity in the number of copies",
                List.of(
                        replicated(copies, Replication.UNIFORM, alike),
                        replicated(copies, Replication.SQUARE_ROOT, root),
                        replicated(copies, Replication.PROPORTIONAL, alike)),
                Verdict.DOES_NOT_HOLD,
                null);
    }

    private static Point replicated(double copies, Replication how, double visits) {
        return new Point(
                Syntax.text(how),
                how.power,
                experiment(
                        "walks --graph regular:16 --peers 10000 --walkers 1 --walk-ttl 100000 --ttl 3 --queries 400",
                        "--copies",
                        copies,
                        "--replication",
                        how),
                8,
                "walkVisits",
                visits,
                Relation.EQUAL,
                0.15 * visits);
    }

    private static Claim gia() {
        return new Claim(
                "gia",
                "Biased walks, one-hop replication, topology adaptation and flow control raise Gnutella's"
                        + " capacity 1,000 to 100,000 times",
                Citations.GIA,
                "a factor of at least 1,000",
                "only biased walks and one-hop replication; one walker, a power-law graph with exponent 2.2, N"
                        + " = 10,000; 0.1 % of the peers have a copy",
                "none",
                "number of mechanisms",
                List.of(new Point(
                        "biased with pointers",
                        2,
                        experiment(
                                "walks --graph powerlaw:2.2 --peers 10000 --walkers 1 --walk-ttl 100000 --ttl 3",
                                "--copies 0.001 --queries 50"),
                        3,
                        "biasedSaves",
                        1000,
                        Relation.AT_LEAST,
                        1)),
                Verdict.NOT_REPRODUCIBLE,
                "The paper compares the query rates at which GIA and flooding collapse, with peer capacities"
                        + " that span four orders of magnitude, topology adaptation and flow control. The simulation has"
                        + " two of the four mechanisms and equal peers. They need some tens of times fewer messages than"
                        + " a plain random walk.");
    }
}
