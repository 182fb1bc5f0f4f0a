package main

import (
	"encoding/base64"
	"encoding/json"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/nspcc-dev/neo-go/pkg/core/native/nativehashes"
	"github.com/nspcc-dev/neo-go/pkg/crypto/hash"
	"github.com/nspcc-dev/neo-go/pkg/crypto/keys"
	"github.com/nspcc-dev/neo-go/pkg/smartcontract"
	"github.com/nspcc-dev/neo-go/pkg/wallet"
)

// payers is the highest number of workers that the network supports.
const payers = 8

// The members connect only to each other.
const configuration = `ProtocolConfiguration:
  Magic: %d
  TimePerBlock: 1s
  MaxValidUntilBlockIncrement: %d
  StandbyCommittee: %s
  ValidatorsCount: %d
  SeedList: %s
  VerifyTransactions: true
  Genesis: {Transaction: {SystemFee: 1000000000, Script: %s}}
ApplicationConfiguration:
  DBConfiguration: {Type: leveldb, LevelDBOptions: {DataDirectoryPath: /data/chain}}
  P2P: {Addresses: [":20333"], DialTimeout: 3s, ProtoTickInterval: 2s, PingInterval: 30s, PingTimeout: 90s, MinPeers: 2}
  Relay: true
  RPC: {Enabled: true, Addresses: [":30333"], DirectRelay: true}
  Consensus: {Enabled: true, UnlockWallet: {Path: /setup/member/wallet.json, Password: test}}
`

func payerFile(worker int) string {
	return fmt.Sprintf("/setup/shared/payer-%d.key", worker)
}

// setUp writes a private wallet and a configuration for each validator, and the payers' keys for the connector.
func setUp() {
	var validators keys.PublicKeys
	var addresses []string
	for ordinal, host := range strings.Fields(os.Getenv("ORRERY_MEMBERS")) {
		validators = append(validators, createWallet(fmt.Sprintf("/setup/%d/wallet.json", ordinal)))
		addresses = append(addresses, host+":20333")
	}
	committee := must(json.Marshal(validators))
	script := base64.StdEncoding.EncodeToString(fundPayers(validators))
	for ordinal := range validators {
		seeds := must(json.Marshal(slices.Delete(slices.Clone(addresses), ordinal, ordinal+1)))
		text := fmt.Sprintf(configuration, magic, validUntilBlock, committee, len(validators), seeds, script)
		check(os.WriteFile(fmt.Sprintf("/setup/%d/node.yml", ordinal), []byte(text), 0o644))
	}
}

func createWallet(path string) *keys.PublicKey {
	file := must(wallet.NewWallet(path))
	file.Scrypt = keys.ScryptParams{N: 2, R: 1, P: 1} // The default would slow down every start of a member.
	account := must(wallet.NewAccount())
	check(account.Encrypt("test", file.Scrypt))
	file.AddAccount(account)
	check(file.Save())
	return account.PublicKey()
}

// fundPayers creates the payers, and returns the script of the genesis that gives each a million GAS.
func fundPayers(validators keys.PublicKeys) []byte {
	owner := hash.Hash160(must(smartcontract.CreateDefaultMultiSigRedeemScript(validators.Copy())))
	script := smartcontract.NewBuilder()
	for worker := range payers {
		key := must(keys.NewPrivateKey())
		check(os.WriteFile(payerFile(worker), []byte(key.WIF()), 0o644))
		script.InvokeWithAssert(nativehashes.GasToken, "transfer", owner, key.GetScriptHash(), int64(1e14), nil)
	}
	return must(script.Script())
}
