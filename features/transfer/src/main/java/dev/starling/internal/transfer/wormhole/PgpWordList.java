package dev.starling.internal.transfer.wormhole;

import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * The PGP word list of Patrick Juola and Philip Zimmermann (1995). Words of three and two syllables alternate, so that
 * a missing or misplaced word is noticed.
 */
public final class PgpWordList {
    private static final int COUNT = 256;

    private static final List<String> THREE_SYLLABLES = list("""
            adroitness adviser aftermath aggregate alkali almighty amulet amusement antenna applicant apollo
            armistice article asteroid atlantic atmosphere autopsy babylon backwater barbecue belowground
            bifocals bodyguard bookseller borderline bottomless bradbury bravado brazilian breakaway burlington
            businessman butterfat camelot candidate cannonball capricorn caravan caretaker celebrate cellulose
            certify chambermaid cherokee chicago clergyman coherence combustion commando company component
            concurrent confidence conformist congregate consensus consulting corporate corrosion councilman
            crossover crucifix cumbersome customer dakota decadence december decimal designing detector
            detergent determine dictator dinosaur direction disable disbelief disruptive distortion document
            embezzle enchanting enrollment enterprise equation equipment escapade eskimo everyday examine
            existence exodus fascinate filament finicky forever fortitude frequency gadgetry galveston getaway
            glossary gossamer graduate gravity guitarist hamburger hamilton handiwork hazardous headwaters
            hemisphere hesitate hideaway holiness hurricane hydraulic impartial impetus inception indigo inertia
            infancy inferno informant insincere insurgent integrate intention inventive istanbul jamaica jupiter
            leprosy letterhead liberty maritime matchmaker maverick medusa megaton microscope microwave
            midsummer millionaire miracle misnomer molasses molecule montana monument mosquito narrative nebula
            newsletter norwegian october ohio onlooker opulent orlando outfielder pacific pandemic pandora
            paperweight paragon paragraph paramount passenger pedigree pegasus penetrate perceptive performance
            pharmacy phonetic photograph pioneer pocketful politeness positive potato processor provincial
            proximate puberty publisher pyramid quantity racketeer rebellion recipe recover repellent replica
            reproduce resistor responsive retraction retrieval retrospect revenue revival revolver sandalwood
            sardonic saturday savagery scavenger sensation sociable souvenir specialist speculate stethoscope
            stupendous supportive surrender suspicious sympathy tambourine telephone therapist tobacco tolerance
            tomorrow torpedo tradition travesty trombonist truncated typewriter ultimate undaunted underfoot
            unicorn unify universe unravel upcoming vacancy vagabond vertigo virginia visitor vocalist voyager
            warranty waterloo whimsical wichita wilmington wyoming yesteryear yucatan
            """);

    private static final List<String> TWO_SYLLABLES = list("""
            aardvark absurd accrue acme adrift adult afflict ahead aimless algol allow alone ammo ancient apple
            artist assume athens atlas aztec baboon backfield backward banjo beaming bedlamp beehive beeswax
            befriend belfast berserk billiard bison blackjack blockade blowtorch bluebird bombast bookshelf
            brackish breadline breakup brickyard briefcase burbank button buzzard cement chairlift chatter
            checkup chisel choking chopper christmas clamshell classic classroom cleanup clockwork cobra
            commence concert cowbell crackdown cranky crowfoot crucial crumpled crusade cubic dashboard deadbolt
            deckhand dogsled dragnet drainage dreadful drifter dropper drumbeat drunken dupont dwelling eating
            edict egghead eightball endorse endow enlist erase escape exceed eyeglass eyetooth facial fallout
            flagpole flatfoot flytrap fracture framework freedom frighten gazelle geiger glitter glucose goggles
            goldfish gremlin guidance hamlet highchair hockey indoors indulge inverse involve island jawbone
            keyboard kickoff kiwi klaxon locale lockup merit minnow miser mohawk mural music necklace neptune
            newborn nightbird oakland obtuse offload optic orca payday peachy pheasant physique playhouse pluto
            preclude prefer preshrunk printer prowler pupil puppy python quadrant quiver quota ragtime ratchet
            rebirth reform regain reindeer rematch repay retouch revenge reward rhythm ribcage ringbolt robust
            rocker ruffled sailboat sawdust scallion scenic scorecard scotland seabird select sentence shadow
            shamrock showgirl skullcap skydive slingshot slowdown snapline snapshot snowcap snowslide solo
            southward soybean spaniel spearhead spellbind spheroid spigot spindle spyglass stagehand stagnate
            stairway standard stapler steamship sterling stockman stopwatch stormy sugar surmount suspense
            sweatband swelter tactics talon tapeworm tempest tiger tissue tonic topmost tracker transit trauma
            treadmill trojan trouble tumor tunnel tycoon uncut unearth unwind uproot upset upshot vapor village
            virus vulcan waffle wallet watchword wayside willow woodlark zulu
            """);

    private PgpWordList() {}

    private static List<String> list(String text) {
        return List.of(text.strip().split("\\s+"));
    }

    /** Returns the words for a position, counted from 0, in the order of their byte values. */
    public static List<String> at(int position) {
        return position % 2 == 0 ? THREE_SYLLABLES : TWO_SYLLABLES;
    }

    /** Returns the words for these bytes, joined by dashes. */
    public static String of(byte[] bytes) {
        return String.join(
                "-",
                IntStream.range(0, bytes.length)
                        .mapToObj(position -> at(position).get(bytes[position] & COUNT - 1))
                        .toList());
    }

    /** Returns whether a word is valid at a position. */
    public static boolean fits(String word, int position) {
        return at(position).contains(word);
    }

    /** Returns the closest word to an unknown one, if it is close enough to be a typing error. */
    public static Optional<String> near(String typed, int position) {
        int best = Math.max(1, typed.length() / 3) + 1;
        String nearest = null;
        for (String word : at(position)) {
            int distance = distance(typed, word);
            if (distance < best) {
                best = distance;
                nearest = word;
            }
        }
        return Optional.ofNullable(nearest);
    }

    /** Returns the Levenshtein distance. */
    private static int distance(String from, String to) {
        int[] row = IntStream.rangeClosed(0, to.length()).toArray();
        for (int i = 1; i <= from.length(); i++) {
            int corner = row[0];
            row[0] = i;
            for (int j = 1; j <= to.length(); j++) {
                int above = row[j];
                int changed = corner + (from.charAt(i - 1) == to.charAt(j - 1) ? 0 : 1);
                row[j] = Math.min(changed, Math.min(above, row[j - 1]) + 1);
                corner = above;
            }
        }
        return row[to.length()];
    }
}
