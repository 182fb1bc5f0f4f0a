/** A user's project with one small Go program, and the experiment of the guide "Test your working tree". */
import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { run } from "../../toolchain/exec.ts";
import { temporaryFolder } from "./toolchain.ts";

/** A bad version writes damaged records and skips them when it starts. A good version refuses to start on them. */
const source = `package main

import (
	"fmt"
	"io"
	"log"
	"net/http"
	"os"
	"strings"
	"sync"
)

var version = "v0"
var damage = ""

func main() {
	if len(os.Args) > 1 {
		fmt.Println(version)
		return
	}
	file, err := os.OpenFile("/data/notes", os.O_RDWR|os.O_CREATE|os.O_APPEND, 0o600)
	if err != nil {
		log.Fatal(err)
	}
	stored, _ := io.ReadAll(file)
	notes := map[string]string{"/version": version}
	for _, line := range strings.Split(string(stored), "\\n") {
		var key, value string
		if _, err := fmt.Sscanf(line, "%q %q", &key, &value); err == nil {
			notes[key] = value
		} else if line != "" && damage == "" {
			log.Fatal("damaged record: ", line)
		}
	}
	var lock sync.Mutex
	log.Fatal(http.ListenAndServe(":8080", http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		lock.Lock()
		defer lock.Unlock()
		if r.Method == http.MethodPut {
			fmt.Fprintf(file, "%s%q %q\\n", damage, r.URL.Path, body)
			notes[r.URL.Path] = string(body)
		} else if value, ok := notes[r.URL.Path]; ok {
			io.WriteString(w, value)
		} else {
			http.NotFound(w, r)
		}
	})))
}
`;

/** Writes the project to a temporary folder. `build` compiles a version, by default to the path that the experiment names. */
export async function createNotesProject(name: string) {
  const folder = await temporaryFolder();
  const guide = await readFile("docs/guides/test-your-working-tree.md", "utf8");
  const [, experiment = ""] = /```yaml\n(.*?)```/s.exec(guide) ?? [];
  const file = join(folder, "dev.yaml");
  await writeFile(file, experiment.replace("name: dev", `name: ${name}`));
  await writeFile(join(folder, "main.go"), source);
  const build = async (version: string, { isBad = false, output = "build/node" } = {}): Promise<string> => {
    const flags = `-ldflags=-s -X main.version=${version} -X main.damage=${isBad ? "!" : ""}`;
    await run("go", ["build", flags, "-o", output, "main.go"], {
      cwd: folder,
      env: { ...process.env, CGO_ENABLED: "0" },
    });
    return join(folder, output);
  };
  return { folder, file, results: join(folder, "results"), build };
}
