#!/usr/bin/python3
"""The pages in Chromium, written by bin/bramah. usage: tools/browser/pages_test.py [TEST...]"""
import json
import os
import pathlib
import re
import shlex
import shutil
import signal
import socket
import subprocess
import tempfile
import unittest
from xml.etree import ElementTree

from selenium import webdriver
from selenium.webdriver.chrome.service import Service
from selenium.webdriver.common.by import By
from selenium.webdriver.common.keys import Keys
from selenium.webdriver.support.ui import Select, WebDriverWait

ROOT = pathlib.Path(__file__).resolve().parents[2]
BRAMAH = str(ROOT / "bin/bramah")
PLANS = ROOT / "testdata/plans"
FROZEN_CLOCK = PLANS / "frozen_clock.plan"
# As a path, this is a file in a directory called "<".
MARKUP = "</script><img>"
GET = 'operation { kind: GET client: "c1" path: "/f" at: 2s }\n'
GRACE_SECONDS = 45
GUTTER = 190  # The width of the lanes' labels, in pixels.


def bramah(*args, **options):
    return subprocess.run([BRAMAH, *map(str, args)], capture_output=True, text=True, **options)


class Pages(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        options = webdriver.ChromeOptions()
        for flag in (ROOT / "tools/browser/flags.txt").read_text().splitlines() + ["--window-size=1366,900"]:
            options.add_argument(flag)
        if os.geteuid() == 0:
            options.add_argument("--no-sandbox")
        cls.browser = webdriver.Chrome(service=Service(shutil.which("chromedriver")), options=options)
        cls.addClassCleanup(cls.browser.quit)

    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.page = self.folder / "page.html"

    def tearDown(self):
        self.assertEqual(self.browser.get_log("browser"), [])

    def open(self, url=None):
        self.browser.get("about:blank")
        self.browser.get(url or self.page.as_uri())
        self.wait(lambda: self.find("body[data-shown]"))
        self.assertEqual(self.find("img"), [])

    def wait(self, condition, seconds=120):
        WebDriverWait(self.browser, seconds, 0.05).until(lambda _: condition())

    def find(self, selector):
        return self.browser.find_elements(By.CSS_SELECTOR, selector)

    def text(self, selector):
        return self.browser.execute_script("return (document.querySelector(arguments[0]) || {}).textContent || ''", selector)

    def press(self, *keys):
        self.find("body")[0].send_keys(*keys)

    def place(self):
        """The fragment of the URL, after the page has written it."""
        self.wait(lambda: "#" in self.browser.current_url)
        fragment = self.browser.current_url.split("#")[1]
        self.browser.execute_script("history.replaceState(null, '', location.pathname)")
        return dict(part.split("=") for part in fragment.split("&"))

    def open_two_believers(self):
        self.assertEqual(bramah("sim", "replay", FROZEN_CLOCK, "--judge-beliefs", "--html", self.page).returncode, 1)
        self.open()

    def test_a_counterexample_shows_each_step_and_marks_the_last(self):
        self.assertEqual(bramah("sim", "explore", "--disk", "lying", "--html", self.page).returncode, 1)
        self.open()
        self.assertIn("raft.durable_before_ack at step 6", self.text("h1.bad"))
        self.assertEqual(len(self.find("tbody tr")), 8)
        self.assertIn("append index 1", self.text("tbody .bad"))

    def test_a_run_opens_at_its_violation_and_fetches_nothing(self):
        self.open_two_believers()
        self.assertIn("no two clients believe", self.text("h1"))
        self.assertIn("the clock stops", self.text(".reasons"))
        self.assertEqual(self.text("#state").count("believes that it holds it"), 2)
        self.assertEqual(self.browser.execute_script("return performance.getEntriesByType('resource')"), [])

    def test_seeking_and_filtering_show_in_the_url(self):
        self.open_two_believers()
        self.browser.find_element(By.XPATH, "//li[contains(., 'FREEZE_CLOCK')]/button").click()
        self.assertEqual(self.place()["cursor"], "5000000")
        self.assertEqual(self.text("#state").count("believes that it holds it"), 1)
        Select(self.find("select[name=process]")[0]).select_by_value("c2")
        place = self.place()
        self.assertNotIn("c1", self.text("#state"))
        state = self.text("#state")
        self.open(self.page.as_uri() + "#" + "&".join(map("=".join, place.items())))
        self.assertEqual(self.text("#state"), state)

    def test_keys_follow_steps_and_their_causes(self):
        self.open_two_believers()
        self.assertIn("of c2", self.text("#step"))
        self.press("b")
        self.assertIn("send KeepAliveReply", self.text("#step"))
        before = self.text("#step")
        self.press(Keys.ARROW_LEFT)
        self.assertNotEqual(self.text("#step"), before)
        self.press(Keys.ARROW_RIGHT)
        self.assertEqual(self.text("#step"), before)

    def test_dragging_pans_by_the_same_amount_each_time(self):
        self.open_two_believers()
        self.press("+")
        starts = [int(self.place()["from"])]
        for _ in range(2):
            webdriver.ActionChains(self.browser).drag_and_drop_by_offset(self.find(".rows")[0], 100, 0).perform()
            starts.append(int(self.place()["from"]))
        self.assertGreater(starts[0], starts[1])
        self.assertAlmostEqual(starts[0] - starts[1], starts[1] - starts[2], delta=2)

    def test_a_clean_seed_has_lanes_and_logs(self):
        self.assertEqual(bramah("sim", "replay", 7, "--html", self.page).returncode, 0)
        self.open()
        self.assertIn("No violation", self.text("h1"))
        self.assertIn("master, term", self.text("#state"))
        self.assertIn("terms of entries", self.text("#logs"))

    def open_plan(self, name):
        self.assertEqual(bramah("sim", "replay", PLANS / f"{name}.plan", "--html", self.page).returncode, 0)
        self.open()

    def test_a_run_is_green_only_if_all_its_cases_were_judged(self):
        self.open_plan("partial_partition")
        self.assertEqual(len(self.find("h1.good")), 1)
        self.open_plan("figure_8")
        self.assertRegex(self.text("h1.warn"), r"^No violation .* with the caveats at the end of this page$")

    def test_figure_8_opens_where_the_logs_differ(self):
        self.open_plan("figure_8")
        logs = [[box.text[:1] for box in log.find_elements(By.TAG_NAME, "span")] for log in self.find("#logs .log")]
        self.assertEqual([log[9] for log in logs], ["1", "1", "2"])

    def test_each_number_stands_above_its_event(self):
        self.open_plan("figure_8")
        times = [float(link.text[:-1]) * 1e6 for link in self.find(".reasons button")]
        for key in "r-+":
            self.press(key)
            place = self.place()
            start, end = int(place["from"]), int(place["to"])
            width = float(self.find(".lanes svg")[0].get_attribute("width"))
            boxes = {}
            for marker in self.find(".lanes .number"):
                numbers = [int(number) for number in marker.text.split("\u2013")]
                box = marker.find_element(By.TAG_NAME, "rect")
                left = float(box.get_attribute("x"))
                boxes.update({n: (left, left + float(box.get_attribute("width"))) for n in range(numbers[0], numbers[-1] + 1)})
            shown = {n: time for n, time in enumerate(times, 1) if start <= time <= end}
            self.assertEqual(boxes.keys(), shown.keys())
            for n, time in shown.items():
                self.assertTrue(boxes[n][0] < GUTTER + (time - start) / (end - start) * (width - GUTTER) < boxes[n][1], n)

    def test_a_long_outage_is_in_the_heading_of_a_run_and_of_its_campaign(self):
        self.open_plan("constrained_election")
        self.assertRegex(self.text("h1.warn"), r"no master for (49|50)\.")
        self.assertIn("longest outage", self.text("#state"))
        bramah("sim", "run", "--plan", PLANS / "constrained_election.plan", "--seeds", "0..2", "--out", self.folder / "out")
        bramah("sim", "report", self.folder / "out", "--html", self.page)
        self.open()
        self.assertRegex(self.text("h1.warn"), r"no master for (49|50)\.")

    def test_a_campaign_without_options_names_none(self):
        bramah("sim", "run", "--seeds", "3..4", "--out", self.folder / "out")
        bramah("sim", "report", self.folder / "out", "--html", self.page)
        self.open()
        self.assertRegex(self.text("h1.good + p"), r"^Seeds 3\.\.4: ")

    def test_a_comparison_plots_each_variant_and_keeps_its_name_as_text(self):
        plan = self.folder / "plan"
        plan.write_text('duration: 4s replicas: 3 clients: 1 workload { kind: SET every: 200ms paths: 1 }')
        bramah("sim", "compare", "--plan", plan, "--seeds", "0..10", "--vary", "sync_max=1ms,4ms,8ms", "--out", self.folder)
        names = ["sync_max=1ms", "sync_max=4ms", "<img>"]
        (self.folder / "sync_max=8ms").rename(self.folder / names[2])
        bramah("sim", "compare", *(self.folder / name for name in names), "--html", self.page)
        self.open()
        self.assertRegex(self.text("h1"), " against ".join(names) + r": [1-9]\d* of \d+ figures clearly differ")
        self.assertEqual(len(self.find('svg[aria-label="write latency, cumulative"] > path')), 3)
        self.assertEqual(len(self.find('svg[aria-label="write latency, median (ms)"] circle')), 3)

    def test_a_comparison_in_two_dimensions_has_series_and_the_same_plots_as_its_files(self):
        plan = self.folder / "plan"
        plan.write_text('duration: 4s replicas: 3 clients: 1 workload { kind: SET every: 200ms paths: 1 }')
        bramah("sim", "compare", "--plan", plan, "--seeds", "0..2", "--vary", "sync_max=2ms,3ms,6ms",
               "--vary", "quorum_reads=false,true", "--html", self.page, "--svg", self.folder)
        self.open()
        self.assertIn("quorum_reads=false against quorum_reads=true, by sync_max", self.text("h1"))
        self.assertIn("too few seeds to test for differences", self.text("h1.warn"))
        self.assertRegex(self.text("h1 + p + p"), r"^Measured from .* to 4s of simulated time")
        plot = 'svg[aria-label="write latency, median (ms)"]'
        self.assertEqual(self.text(f"{plot} .legend"), "quorum_reads=falsequorum_reads=true")
        places = [circle.get_attribute("cx") for circle in self.find(f"{plot} circle")]
        first, second, third = map(float, places[:3])
        self.assertAlmostEqual((second - first) / (third - first), 0.25, places=3)
        drawing = ElementTree.parse(self.folder / "write_median_ms.svg")
        self.assertEqual([circle.get("cx") for circle in drawing.findall(".//{*}circle")], places)

    def test_the_heading_of_a_comparison_counts_only_the_knob_that_it_names(self):
        plan = self.folder / "plan"
        plan.write_text('duration: 4s replicas: 3 clients: 1 workload { kind: SET every: 200ms paths: 1 }')
        for first, second in (("sync_max=2ms,20ms", "grace=45s,50s"), ("grace=45s,50s", "sync_max=2ms,20ms")):
            bramah("sim", "compare", "--plan", plan, "--seeds", "0..10", "--vary", first, "--vary", second, "--html", self.page)
            self.open()
            rows = [[change.text for change in row.find_elements(By.CSS_SELECTOR, "div.faint")]
                    for row in self.find("body > .scroll tbody tr")]
            marked = sum(map(any, rows))
            self.assertRegex(self.text("h1"), rf", by {first.split('=')[0]}: {marked} of [1-9]\d* figures clearly differ$")
            self.assertEqual(marked > 0, second.startswith("sync_max"))

    def run_printed_commands(self):
        """Runs each command of the open page in a shell. Returns the commands with their JSON output."""
        commands = [command.get_attribute("textContent") for command in self.find("code.command")]
        self.assertTrue(commands)
        environment = {**os.environ, "PATH": f"{ROOT / 'bin'}:{os.environ['PATH']}"}
        runs = [subprocess.run(f"{command} -o json", shell=True, cwd=self.folder, env=environment, capture_output=True, text=True)
                for command in commands]
        self.assertEqual([run.stderr for run in runs if run.returncode > 2], [])
        return [(shlex.split(command), json.loads(run.stdout)) for command, run in zip(commands, runs)]

    def test_each_command_on_the_page_of_a_run_repeats_that_run(self):
        shutil.copy(FROZEN_CLOCK, self.folder / "it's $HOME.plan")
        shutil.copy(FROZEN_CLOCK, self.folder / "7")
        for subject in ([7], [7, "--replicas", 3, "--duration", "3s", "--set", "pre_vote=false", "--ignore", "raft.*"],
                        [9, "--profile", "each", "--reads", "quorum"], ["it's $HOME.plan", "--judge-beliefs"],
                        [3, "--plan", "it's $HOME.plan", "--set", "sync_max=7ms"], ["./7"]):
            with self.subTest(subject):
                verdict = json.loads(bramah("sim", "replay", *subject, "--html", self.page, "-o", "json", cwd=self.folder).stdout)
                self.open(self.page.as_uri() + "#cursor=900000")
                self.assertIn(f"trace hash {verdict['trace_hash']}", self.text("body"))
                for words, said in self.run_printed_commands():
                    if "--state" in words:
                        self.assertIn(f"at {said['at_ns'] // 1000 / 1e6}s", self.text("#step"))
                    else:
                        self.assertEqual((said["trace_hash"], said["verdict"]), (verdict["trace_hash"], verdict["verdict"]))

    def test_each_command_on_the_page_of_a_campaign_or_a_comparison_repeats_its_seed(self):
        shutil.copy(FROZEN_CLOCK, self.folder / "a b.plan")
        idle = 'duration: 2s replicas: 3 clients: 1 fault { kind: TRANSFER process: "r1" at: 1ms }'
        (self.folder / "idle.plan").write_text(idle)
        failing = ["--plan", "a b.plan", "--judge-beliefs"]
        for out, verb, options in (("shard 0", "run", [*failing, "--set", "sync_max=7ms", "--shard", "0/2"]),
                                   ("idle", "run", ["--plan", "idle.plan"]),
                                   ("varied", "compare", [*failing, "--vary", "sync_max=2ms,7ms", "--html", self.page])):
            with self.subTest(out):
                bramah("sim", verb, "--seeds", "0..4", *options, "--out", out, cwd=self.folder)
                if verb == "run":
                    bramah("sim", "report", out, "--html", self.page, cwd=self.folder)
                self.open()
                results = [json.loads(line) for file in (self.folder / out).rglob("*.jsonl")
                           for line in file.read_text().splitlines()[1:]]
                recorded = {(str(result["seed"]), result["hash"]) for result in results}
                replays = [(words[3], said["trace_hash"]) for words, said in self.run_printed_commands() if words[2] == "replay"]
                self.assertEqual(len(set(replays)), 2 if verb == "compare" else 1)
                self.assertLessEqual(set(replays), recorded)
        self.assertEqual(json.loads(bramah("sim", "report", self.folder / "shard 0", "-o", "json").stdout)["missing"], [])

    def test_the_command_on_the_page_of_a_search_repeats_its_counterexample(self):
        found = json.loads(bramah("sim", "explore", "--disk", "lying", "--html", self.page, "-o", "json").stdout)
        self.open()
        [(_, again)] = self.run_printed_commands()
        self.assertEqual((again["steps"], again["violation"]), (found["steps"], found["violation"]))

    def test_a_campaign_shows_its_failures_first(self):
        bramah("sim", "run", "--plan", FROZEN_CLOCK, "--judge-beliefs", "--seeds", "0..3", "--out", self.folder / "out")
        bramah("sim", "report", self.folder / "out", "--html", self.page)
        self.open()
        self.assertEqual(self.text("h1.bad"), "3 of 3 seeds failed, with 1 kind of failure")
        self.assertEqual([heading.text for heading in self.find("h2")[:2]], ["Failures", "What was checked"])
        self.assertLess(self.find("code.command")[0].rect["y"], self.find("p.warn")[0].rect["y"])

    def test_a_click_on_the_middle_of_an_arrow_chooses_the_step_that_received_it(self):
        plan = self.folder / "plan"
        plan.write_text("duration: 2s replicas: 3 clients: 1 network { delay_min: 10ms delay_max: 10ms }")
        bramah("sim", "replay", plan, "--around", "1500ms", "--html", self.page)
        self.open()
        self.wait(lambda: self.press(Keys.ARROW_RIGHT) or "Input: deliver AppendRequest" in self.text("#step"))
        received = self.text("#step")
        arrival = round(float(re.search(r" at ([\d.]+)s", received)[1]) * 1e6)
        self.open(self.page.as_uri() + f"#from={arrival - 15000}&to={arrival + 5000}&cursor={arrival - 15000}")
        canvas = self.find("canvas")[0]
        middle = canvas.rect["x"] + (GUTTER + canvas.rect["width"]) / 2
        chosen = set()
        for y in range(0, int(canvas.rect["height"]), 3):
            self.browser.execute_script("arguments[0].dispatchEvent(new MouseEvent('click', arguments[1]))", canvas,
                                        {"clientX": middle, "clientY": canvas.rect["y"] + y})
            chosen.add(self.text("#step"))
        self.assertIn(received, chosen)

    def test_the_labels_of_the_time_axis_never_overlap(self):
        self.open_two_believers()
        self.addCleanup(self.browser.set_window_size, 1366, 900)
        for width in (600, 920, 1366):
            self.browser.set_window_size(width, 900)
            for key in "r" + 8 * "+":
                self.press(key)
                labels = self.browser.execute_script(
                    "return [...document.querySelectorAll('.lanes .tick text')].map((text) => text.getBoundingClientRect())")
                self.assertTrue(labels)
                self.assertTrue(all(a["right"] < b["left"] for a, b in zip(labels, labels[1:])), (width, labels))

    def test_the_keyboard_keeps_its_focus_when_the_page_is_redrawn(self):
        self.open_two_believers()
        link = self.find("#story button")[1]
        time = link.text
        link.send_keys(Keys.ENTER)
        self.assertEqual(self.browser.switch_to.active_element.text, time)
        choice = self.find("select[name=process]")[0]
        Select(choice).select_by_value("c2")
        before = self.text("#step")
        choice.send_keys(Keys.ARROW_RIGHT)
        self.assertNotEqual(self.text("#step"), before)
        self.assertEqual(choice.get_attribute("value"), "c2")

    def test_a_run_lists_its_masters(self):
        self.open_plan("cut_off_master")
        rows = [[cell.text for cell in row.find_elements(By.TAG_NAME, "td")] for row in self.find("#masters tbody tr")]
        terms = [int(re.fullmatch(r"r\d is master, term (\d+)", row[2])[1]) for row in rows]
        self.assertGreaterEqual(len(terms), 4)
        self.assertEqual(terms, sorted(set(terms)))
        self.assertEqual(rows[-1][1], "the end")

    def test_the_step_at_the_cursor_has_the_command_that_shows_its_state(self):
        bramah("sim", "replay", 7, "--html", self.page)
        self.open()
        for key in ("r", Keys.ARROW_LEFT, "b"):
            self.press(key)
            step, process, time = re.findall(r"Step (\d+), of (\w+) at ([\d.]+)s", self.text("#step"))[0]
            command = self.text("#step .command")
            self.assertEqual(command, f"{self.text('header .command')} --until {step} --state {process}")
            state = json.loads(bramah(*shlex.split(command)[1:], "-o", "json").stdout)
            self.assertEqual((state["process"], state["at_ns"] // 1000), (process, round(float(time) * 1e6)))

    def test_an_unshrunk_failure_of_liveness_names_the_faults_that_cost_the_quorum(self):
        plan = self.folder / "plan"
        plan.write_text(bramah("sim", "plan", ROOT / "testdata/excuses/lost_quorum.plan").stdout + 60 * GET)
        self.assertEqual(bramah("sim", "replay", plan, "--no-excuse", "lost_quorum", "--html", self.page).returncode, 1)
        self.open()
        self.assertEqual(self.text(".reasons").count("EMPTY_DIRECTORY"), 2)
        self.assertNotIn("operation:", self.text(".reasons"))

    def test_markup_in_a_name_stays_text_in_a_run_and_a_campaign(self):
        plan = self.folder / "plan"
        directory = 'operation { kind: MAKE_DIRECTORY client: "c1" at: 1s path: "/<" }'
        plan.write_text(FROZEN_CLOCK.read_text().replace('"/l"', f'"/{MARKUP}"') + directory)
        out = self.folder / "<img> #1"
        bramah("sim", "run", "--plan", plan, "--judge-beliefs", "--seeds", "0..4", "--shard", "0/2", "--out", out)
        bramah("sim", "report", out, "--html", self.page)
        self.open()
        self.assertIn("2 of 2 seeds failed, with 1 kind of failure; more seeds are missing", self.text("h1"))
        self.assertIn(MARKUP, self.text("body > section"))
        self.open(self.browser.find_element(By.LINK_TEXT, "page").get_attribute("href"))
        self.assertIn(MARKUP, self.text("header"))

    def test_the_kill_matrix_names_survivors_and_missing_mutants(self):
        result = {"what": MARKUP, "target": "lock.delay", "seeds": "3", "repro": ""}
        lines = [{"format": "bramah-mutants", "build": "1", "ids": ["A", "B", "C"]},
                 {**result, "id": "A", "killed_by": "lock.fifo", "caught": True},
                 {**result, "id": "B", "killed_by": "SURVIVED", "caught": False}]
        (self.folder / "mutants.jsonl").write_text("".join(json.dumps(line) + "\n" for line in lines) + '{"id": "C", "wh')
        self.assertEqual(bramah("sim", "report", self.folder, "--html", self.page).returncode, 1)
        self.open()
        self.assertEqual(self.text("h1"), "1 of 3 planted bugs caught")
        self.assertEqual(self.text(".matrix tbody"), "A3")
        self.assertEqual(self.text("p.warn"), "Not run: C")

    def open_live_page(self, name):
        """Starts a cell in which the lock of that name is held. Returns the option that names its endpoints."""
        up = [BRAMAH, "cell", "up", "-n", "3", "--dashboard", "--dir", self.folder / "cell", "-o", "json"]
        cell = self.enterContext(subprocess.Popen(up, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, text=True))
        self.addCleanup(cell.terminate)
        self.addCleanup(self.browser.get, "about:blank")
        endpoints = ["--endpoints", ",".join(json.loads(cell.stdout.readline())["endpoints"])]
        elect = [BRAMAH, "elect", f"/ls/local/{name}", "--parents", "--value", "1", *endpoints]
        holder = self.enterContext(subprocess.Popen(elect, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL))
        self.addCleanup(holder.kill)
        self.open(json.loads(cell.stdout.readline())["dashboard"])
        self.wait(lambda: name in self.text("#locks") and "1 more replica may fail" in self.text("h1"))
        return endpoints

    def test_the_live_page_keeps_a_selection_and_wraps_a_long_name(self):
        self.open_live_page(250 * "n")
        self.assertEqual(*self.browser.execute_script(
            "const panel = document.querySelector('#locks .scroll'); return [panel.scrollWidth, panel.clientWidth]"))
        for selector in ("h1", "#locks td:nth-child(5)"):
            self.browser.execute_script("getSelection().selectAllChildren(document.querySelector(arguments[0]))", selector)
            age = self.text("#locks td:nth-child(3)")
            self.wait(lambda: self.text("#locks td:nth-child(3)") != age)
            self.assertEqual(self.browser.execute_script("return getSelection().toString()"), self.text(selector))

    def test_the_live_page_reads_a_new_cell_without_waiting_for_the_grace_period_of_the_old_one(self):
        with socket.create_server(("127.0.0.1", 0)) as reserved:
            endpoint = f"127.0.0.1:{reserved.getsockname()[1]}"

        def start(*args):
            process = self.enterContext(subprocess.Popen([BRAMAH, *args], stdout=subprocess.PIPE, stderr=subprocess.DEVNULL))
            self.addCleanup(process.kill)
            return process

        def start_cell(name):
            server = start("server", "--cell", "demo", "--id", "1", "--members", f"1={endpoint}", "--dir", self.folder / name)
            self.assertEqual(bramah("put", f"/ls/local/{name}", "1", "--endpoints", endpoint, "--timeout", "60s").returncode, 0)
            return server

        old = start_cell("former")
        self.open(json.loads(start("dashboard", "--endpoints", endpoint, "-o", "json").stdout.readline())["dashboard"])
        self.addCleanup(self.browser.get, "about:blank")
        self.wait(lambda: "None." in self.text("#locks") and "former" in self.text("#tree"))
        old.kill()
        self.wait(lambda: self.find("#locks .warn") and self.find("#sessions .warn"))
        start_cell("latter")
        self.wait(lambda: not self.find("#locks .warn, #sessions .warn") and "latter" in self.text("#tree"), GRACE_SECONDS - 10)

    def test_the_live_page_follows_a_cell(self):
        endpoints = self.open_live_page(MARKUP)
        self.wait(lambda: self.find("#tree summary"))
        self.find("#tree summary")[0].click()
        self.wait(lambda: "script><img>" in self.text("#tree"))
        status = json.loads(bramah("status", "-o", "json", *endpoints).stdout)
        os.kill(next(replica["pid"] for replica in status["replicas"] if replica["id"] == status["master"]), signal.SIGKILL)
        self.wait(lambda: "no more replicas may fail" in self.text("h1") and "no response" in self.text("#replicas"))
        self.assertEqual(self.find("img"), [])


if __name__ == "__main__":
    unittest.main(verbosity=2)
