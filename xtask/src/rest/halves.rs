//! Cuts a program in two, by what runs of it.
//!
//! Both halves have all functions, under the same numbers, so that no instruction has to
//! change. What the other half has is a call through the table of functions that both share.
//! Before the first half calls the rest, it calls `need_rest` (`web/src/browser/rest.rs`).

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use wasm_encoder::reencode::{Reencode as _, RoundtripReencoder as Same};
use wasm_encoder::{
    CodeSection, ConstExpr, DataSection, ElementSection, Elements, EntityType, ExportKind,
    ExportSection, Function, FunctionSection, ImportSection, TableSection,
};
use wasmparser::Payload;

use super::flow::Flow;
use crate::program::{Program, Read, own, rewritten, words};

/// What the first half calls before it calls the rest.
const NEED: &str = "need_rest";
/// The name under which the rest imports what the first half has.
const FIRST: &str = "first";

/// Which half has what, and where they meet.
pub(super) struct Halves<'a> {
    program: Program<'a>,
    need: u32,
    /// What the first half has: all that is imported, and what ran.
    first: BTreeSet<u32>,
    /// Memory that the first half does without.
    late: Vec<(u32, Vec<u8>)>,
    /// The places in the table of what one half has and the other calls.
    slots: BTreeMap<u32, u32>,
    /// The places of functions that nothing points to before the rest is there.
    late_pointed: Vec<(u32, u32)>,
}

impl<'a> Halves<'a> {
    /// The halves of a program of which these functions ran.
    pub(super) fn new(program: Program<'a>, ran: &[bool]) -> Read<Halves<'a>> {
        let need = *program
            .exported
            .get(NEED)
            .ok_or("nothing asks for the rest")?;
        let ran = ran.iter().zip(program.imported as u32..);
        let ran = ran.filter_map(|(ran, function)| ran.then_some(function));
        let mut first: BTreeSet<u32> = (0..program.imported as u32).chain(ran).collect();
        // What asks for the rest cannot be in it.
        let mut asking = vec![need];
        while let Some(function) = asking.pop() {
            first.insert(function);
            let called = program.calls(function)?.into_iter();
            asking.extend(called.filter(|called| !first.contains(called)));
        }
        Ok(Halves {
            program,
            need,
            first,
            late: Vec::new(),
            slots: BTreeMap::new(),
            late_pointed: Vec::new(),
        })
    }

    /// All numbers in the first half that may be places in memory or in the table.
    pub(super) fn numbers(&self) -> Read<BTreeSet<u32>> {
        let mut numbers = BTreeSet::new();
        let bodies = self
            .program
            .bodies
            .iter()
            .zip(self.program.imported as u32..);
        for (body, _) in bodies.filter(|(_, function)| self.first.contains(function)) {
            numbers.extend(Flow::read(body)?.numbers(body));
        }
        Ok(numbers)
    }

    /// Leaves these parts of memory to the rest, and all pointers to functions whose places are
    /// not among the numbers that the first half knows.
    pub(super) fn leave(&mut self, late: &[Range<u32>], mut known: BTreeSet<u32>) -> Read {
        for (start, bytes) in &mut self.program.data {
            for range in late {
                let from = range.start.checked_sub(*start).map(|from| from as usize);
                let part = from.and_then(|from| bytes.get_mut(from..from + range.len()));
                if let Some(part) = part {
                    self.late.push((range.start, part.to_vec()));
                    part.fill(0);
                }
            }
            known.extend(words(*start, bytes));
        }
        let mut met: BTreeSet<u32> = self.program.exported.values().copied().collect();
        for (start, functions) in &mut self.program.pointed {
            for (slot, function) in (*start..).zip(functions) {
                if known.contains(&slot) || self.first.contains(function) {
                    met.insert(*function);
                } else {
                    self.late_pointed.push((slot, *function));
                    // Nobody calls it there.
                    *function = self.need;
                }
            }
        }
        met.retain(|function| !self.first.contains(function));
        for function in 0..self.program.types.len() as u32 {
            let called = self.program.calls(function)?.into_iter();
            let here = self.first.contains(&function);
            met.extend(called.filter(|called| self.first.contains(called) != here));
        }
        // In the order that functions will have: numbers that grow compress well.
        let mut met = Vec::from_iter(met);
        met.sort_by_key(|function| self.program.names.get(function));
        let (mut met, of_rest): (Vec<u32>, Vec<u32>) = met
            .into_iter()
            .partition(|function| self.first.contains(function));
        met.extend(of_rest);
        let table = self.program.tables.first_mut().ok_or("there is no table")?;
        let free = u32::try_from(table.minimum)?;
        table.minimum += met.len() as u64;
        table.maximum = table.maximum.map(|maximum| maximum + met.len() as u64);
        self.slots = met.into_iter().zip(free..).collect();
        Ok(())
    }

    /// The body of a function in one half.
    fn body(&self, function: u32, is_first: bool, code: &mut CodeSection) {
        let place = (function as usize).checked_sub(self.program.imported);
        let body = place.map(|place| &self.program.bodies[place]);
        match (body, self.slots.get(&function)) {
            (Some(body), _) if self.first.contains(&function) == is_first => {
                code.raw(body.as_bytes());
            }
            (_, Some(slot)) => {
                code.function(&self.way(function, *slot, is_first));
            }
            _ => {
                // Nobody calls it here.
                let mut never = Function::new([]);
                never.instructions().unreachable().end();
                code.function(&never);
            }
        }
    }

    /// Leads to what the other half has.
    fn way(&self, function: u32, slot: u32, is_first: bool) -> Function {
        let kind = self.program.types[function as usize];
        let mut way = Function::new([]);
        let mut way_there = way.instructions();
        if is_first {
            way_there.call(self.need);
        }
        for parameter in 0..self.program.parameters[kind as usize] {
            way_there.local_get(parameter);
        }
        way_there
            .i32_const(slot.cast_signed())
            .call_indirect(0, kind)
            .end();
        way
    }

    /// Puts what this half has into the table: for the other one, and for pointers.
    fn elements(&self, is_first: bool) -> ElementSection {
        let mut elements = ElementSection::new();
        let mut put = |slot: u32, functions: &[u32]| {
            let place = ConstExpr::i32_const(slot.cast_signed());
            elements.active(None, &place, Elements::Functions(functions.into()));
        };
        if is_first {
            for (slot, functions) in &self.program.pointed {
                put(*slot, functions);
            }
        } else {
            for run in self.late_pointed.chunk_by(|one, next| one.0 + 1 == next.0) {
                let functions: Vec<u32> = run.iter().map(|(_, function)| *function).collect();
                put(run[0].0, &functions);
            }
        }
        let here = |(function, _): &(&u32, &u32)| self.first.contains(function) == is_first;
        let mut shared: Vec<(u32, u32)> = Vec::new();
        shared.extend(
            self.slots
                .iter()
                .filter(here)
                .map(|(it, slot)| (*slot, *it)),
        );
        shared.sort_unstable();
        let functions: Vec<u32> = shared.iter().map(|(_, function)| *function).collect();
        if let Some((slot, _)) = shared.first() {
            put(*slot, &functions);
        }
        elements
    }

    fn code(&self, is_first: bool) -> CodeSection {
        let mut code = CodeSection::new();
        let from = if is_first { self.program.imported } else { 0 };
        for function in from..self.program.types.len() {
            self.body(function as u32, is_first, &mut code);
        }
        code
    }

    /// What both halves share, each with its name.
    fn shared(&self) -> Vec<(String, ExportKind, u32, EntityType)> {
        let tables = self.program.tables.iter().zip(0..);
        let tables = tables.map(|(it, n)| (format!("t{n}"), ExportKind::Table, n, (*it).into()));
        let memories = self.program.memories.iter().zip(0..);
        let memories =
            memories.map(|(it, n)| (format!("m{n}"), ExportKind::Memory, n, (*it).into()));
        let globals = self.program.globals.iter().zip(0..);
        let globals = globals.map(|(it, n)| (format!("g{n}"), ExportKind::Global, n, (*it).into()));
        tables.chain(memories).chain(globals).collect()
    }

    /// The program, with ways to the rest in the place of what did not run.
    pub(super) fn first(&self, module: &[u8]) -> Read<Vec<u8>> {
        rewritten(module, |payload, out| match payload {
            Payload::TableSection(_) => {
                let mut tables = TableSection::new();
                for table in &self.program.tables {
                    tables.table(*table);
                }
                Ok(own(&tables, out))
            }
            Payload::ExportSection(section) => {
                let mut exports = ExportSection::new();
                Same.parse_export_section(&mut exports, section.clone())?;
                for (name, kind, place, _) in self.shared() {
                    exports.export(&name, kind, place);
                }
                Ok(own(&exports, out))
            }
            Payload::ElementSection(_) => Ok(own(&self.elements(true), out)),
            Payload::CodeSectionStart { .. } => Ok(own(&self.code(true), out)),
            Payload::DataSection(_) => Ok(own(&data(&self.program.data), out)),
            _ => Ok(false),
        })
    }

    /// What did not run, and ways to the first half.
    pub(super) fn rest(&self, module: &[u8]) -> Read<Vec<u8>> {
        rewritten(module, |payload, out| match payload {
            Payload::ImportSection(_) => {
                let mut imports = ImportSection::new();
                for (name, _, _, what) in self.shared() {
                    imports.import(FIRST, &name, what);
                }
                Ok(own(&imports, out))
            }
            Payload::FunctionSection(_) => {
                let mut functions = FunctionSection::new();
                for kind in &self.program.types {
                    functions.function(*kind);
                }
                Ok(own(&functions, out))
            }
            Payload::ElementSection(_) => Ok(own(&self.elements(false), out)),
            Payload::CodeSectionStart { .. } => Ok(own(&self.code(false), out)),
            Payload::DataSection(_) => Ok(own(&data(&self.late), out)),
            // It works with the first half's own.
            Payload::TableSection(_)
            | Payload::MemorySection(_)
            | Payload::GlobalSection(_)
            | Payload::ExportSection(_)
            | Payload::DataCountSection { .. } => Ok(true),
            _ => Ok(false),
        })
    }
}

/// What memory holds from these places on.
fn data(parts: &[(u32, Vec<u8>)]) -> DataSection {
    let mut data = DataSection::new();
    for (start, bytes) in parts {
        let place = ConstExpr::i32_const(start.cast_signed());
        data.active(0, &place, bytes.iter().copied());
    }
    data
}

#[cfg(test)]
mod tests {
    use super::*;
    use wasmi::{Caller, Engine, Extern, Linker, Module, Store};

    const PROGRAM: &str = r#"(module
        (import "page" "join" (func $join))
        (memory (export "memory") 1)
        (data (i32.const 1024) "\05\00\00\00\07\00\00\00")
        (table 800 funcref)
        (elem (i32.const 700) $pointed)
        (func $need (export "need_rest") (call $join))
        (func $early (export "early") (result i32) (i32.load (i32.const 1024)))
        (func (export "late") (result i32)
            (i32.add (call $early) (i32.add
                (i32.load (i32.const 1028))
                (call_indirect (result i32) (i32.const 700)))))
        (func $pointed (result i32) (i32.const 40)))"#;

    /// Joins the rest to the first half, as the page does.
    fn join(mut caller: Caller<'_, Option<Vec<u8>>>) {
        let Some(rest) = caller.data_mut().take() else {
            return;
        };
        let rest = Module::new(caller.engine(), &rest).unwrap();
        let mut linker = Linker::new(caller.engine());
        for import in rest.imports() {
            let shared: Extern = caller.get_export(import.name()).unwrap();
            linker.define(FIRST, import.name(), shared).unwrap();
        }
        linker.instantiate_and_start(&mut caller, &rest).unwrap();
    }

    #[test]
    fn the_first_half_asks_for_the_rest_and_goes_on() {
        let whole = wat::parse_str(PROGRAM).unwrap();
        let program = Program::read(&whole).unwrap();
        let mut halves = Halves::new(program, &[true, true, false, false]).unwrap();
        let numbers = halves.numbers().unwrap();
        assert!(numbers.contains(&1024) && !numbers.contains(&1028));
        let late = 1028..1032;
        halves.leave(std::slice::from_ref(&late), numbers).unwrap();
        let first = halves.first(&whole).unwrap();
        assert_eq!(Program::read(&first).unwrap().data[0].1[4..], [0; 4]);

        let engine = Engine::default();
        let mut store = Store::new(&engine, Some(halves.rest(&whole).unwrap()));
        let mut linker = Linker::new(&engine);
        linker.func_wrap("page", "join", join).unwrap();
        let first = Module::new(&engine, &first).unwrap();
        let first = linker.instantiate_and_start(&mut store, &first).unwrap();
        let mut call = |name| {
            let function = first.get_typed_func::<(), i32>(&store, name).unwrap();
            (
                function.call(&mut store, ()).unwrap(),
                store.data().is_none(),
            )
        };
        assert_eq!(call("early"), (5, false), "it runs alone");
        assert_eq!(call("late"), (52, true), "and brings what it lacks");
    }
}
